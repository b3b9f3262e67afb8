# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation shared by the modules that check preconditions on the discovered facts."""

from __future__ import annotations


class ModuleDocFragment:
    """The discovered facts, the options of a planned change (``PLANNED``), and those of a membership change."""

    DOCUMENTATION = r"""
options:
  servers:
    description: The result of the filter P(pgha.cluster.discovered#filter).
    type: list
    elements: dict
    required: true
attributes:
  check_mode:
    support: full
    description: Changes nothing, so check mode makes no difference.
  diff_mode:
    support: none
    description: Changes nothing, so there is never a difference to show.
  idempotent:
    support: full
    description: Returns the same result for the same facts, and never reports a change.
"""

    PLANNED = r"""
options:
  mode:
    description: The replication mode. Unless it is V(async), only a synchronous standby may take over.
    type: str
    choices: [sync, strict, async]
    default: sync
  accept:
    description:
      - The side effects that the operator accepts. V(long_transaction) aborts transactions that have run for more
        than 30 seconds, V(backup_running) interrupts a base backup, V(slot_left_behind) loses the user's replication
        slots, V(not_archived) leaves a gap in a failing WAL archive, and V(data_damaged) promotes a node with damage.
        V(proxy_outage) reboots the only proxy host. V(rehearsal_failed) proceeds although a node may not come back.
    type: list
    elements: str
    choices: [long_transaction, backup_running, slot_left_behind, not_archived, data_damaged, proxy_outage,
      rehearsal_failed]
    default: []
"""

    MEMBERSHIP = r"""
options:
  vote:
    description: The witness host; empty if there is none.
    type: str
    default: ""
  fenced:
    description: The nodes that have a fence device.
    type: list
    elements: str
    default: []
  accept_split_brain:
    description: Whether the operator accepts a cluster that cannot confirm that a lost node is off.
    type: bool
    default: false
"""

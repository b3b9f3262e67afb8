#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record a forced promotion in the CIB."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_force_promote
short_description: Mark a node's data as the latest in the CIB, for a forced promotion
version_added: 0.1.0
description:
  - Sets the resource agent's data status to C(LATEST) on one node and to C(DISCONNECT) on all others, and marks
    that node's data as verified (C(pgha-data)), in one atomic change.
  - Raises C(admin_epoch), so that the CIB of a returning node does not win, however many changes it has.
  - If it runs on that node, it also starts a new term in the record of C(ocf:pgha:pgsql), without which the node is
    not promoted.
  - Makes no safety checks. M(pgha.cluster.cluster_failover_check) decides whether the node may be promoted.
notes:
  - Requires C(cibadmin) and a running cluster on this node.
extends_documentation_fragment:
  - pgha.cluster.attributes.internal
options:
  resource:
    description: The PostgreSQL primitive.
    type: str
    default: postgresql
  node:
    description: Name of the node to promote.
    type: str
    required: true
attributes:
  check_mode:
    description: Reports the change without making it.
    support: full
  diff_mode:
    description: Shows the XML that is passed to C(cibadmin).
    support: full
seealso:
  - module: pgha.cluster.cluster_failover_check
"""

EXAMPLES = r"""
- name: Mark this node's data as the latest
  pgha.cluster.crm_force_promote:
    node: "{{ inventory_hostname }}"
"""

RETURN = r"""
"""

from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.ocf import operator
from ..module_utils.pacemaker.forced_promotion import promotion_change
from ..module_utils.pacemaker.gateway import Gateway


def work(params: dict[str, Any], gateway: Gateway, check_mode: bool) -> dict[str, Any]:
    """Read the CIB and apply the change atomically."""
    change = promotion_change(gateway.query_cib(), params["resource"], params["node"])
    # First, because the change of the CIB lets Pacemaker start PostgreSQL.
    settings = operator.installed()
    here = settings is not None and settings.name == params["node"] and operator.force(settings, run, check=check_mode)
    if change and not check_mode:
        gateway.modify(change)
    return {"changed": bool(change) or here, "diff": {"before": "", "after": f"{change}\n" if change else ""}}


def main() -> None:
    """Entry point."""
    arguments = {
        "resource": {"type": "str", "default": "postgresql"},
        "node": {"type": "str", "required": True},
    }
    run_module(arguments, lambda module: work(module.params, Gateway(run), module.check_mode))


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clones the primary into a data directory."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_basebackup
short_description: Clone the primary into a data directory and verify the clone
version_added: 0.1.0
description:
  - Leaves the directory unchanged if control data, WAL and timeline history prove that it can stream from the primary.
  - Otherwise clones the primary into a sibling directory, verifies the clone with C(pg_verifybackup), and swaps it with
    the data directory atomically. The old data is moved aside. Nothing is removed before a verified clone is in place.
  - An interrupted run never leaves a partial clone in use. The next run removes the leftovers, or completes the swap.
    Concurrent runs on one data directory are refused.
  - Run it as PostgreSQL's operating system user, which must be able to write to the parent of the data directory. The
    password comes from that user's password file, or from O(password).
  - Progress is written to C(<data_directory>.pgha-progress), and the clone's origin to
    C(<data_directory>.pgha-clone.json).
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.standby
"""

EXAMPLES = r"""
- name: Clone the primary
  pgha.cluster.pg_basebackup:
    data_directory: /var/lib/postgresql/15/main
    bin_directory: /usr/lib/postgresql/15/bin
    host: 10.0.1.100
    user: pgha_replication
    slot: pgha_n2
    sslrootcert: /etc/postgresql/15/main/pgha-ca.crt
  become: true
  become_user: postgres
"""

RETURN = r"""
decision:
  description:
    - V(keep) if the data can stream as it is, V(prepare) if it only lacked C(standby.signal) or its slot.
    - V(finish) if the swap of an interrupted run was completed.
    - V(clone) for a new clone.
  returned: success
  type: str
reason:
  description: The reason for the decision.
  returned: success
  type: str
  sample: "it diverged: 0/5000148 on timeline 3 is not in the primary's history"
size_bytes:
  description: The size of the primary; V(null) without O(catalog_user).
  returned: success
  type: int
copied_bytes:
  description: The number of bytes copied.
  returned: when something was cloned
  type: int
seconds:
  description: The duration of the copy, verification and swap.
  returned: when something changed
  type: float
moved_aside:
  description: The new path of the old data directory; empty if there was none.
  returned: when something was cloned
  type: str
dropped:
  description: The moved-aside directories of earlier runs that were removed.
  returned: when something was cloned
  type: list
  elements: str
progress_file:
  description: The file with the output of C(pg_basebackup).
  returned: when something was cloned
  type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.postgres.rebuild.standby import ARGUMENTS, work


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    given = {**module.params, "rewind": False, "config_file": None}
    finish(module, lambda: work(given, check_mode=module.check_mode, log=module.log))


if __name__ == "__main__":
    main()

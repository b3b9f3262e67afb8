# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: server_info
short_description: Gather all facts about a database node in one run
version_added: 0.1.0
description:
  - Combines M(pgha.cluster.postgres_info), M(pgha.cluster.crm_info), M(pgha.cluster.agent_info),
    M(pgha.cluster.drbd_info), M(pgha.cluster.shared_disk_info) and M(pgha.cluster.fence_check), because starting a
    module takes longer than any of their queries.
  - Software that is not installed or not running is reported as such, and is not a failure.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
  - pgha.cluster.instance.member
options:
  postgres:
    description: The location of PostgreSQL, with the options of M(pgha.cluster.postgres_info).
    type: dict
    suboptions:
      data_directory:
        description: The data directory.
        type: path
        required: true
      bin_directory:
        description: The directory of PostgreSQL's binaries.
        type: path
        required: true
      socket_directory:
        description: Directory of its socket.
        type: path
        default: /var/run/postgresql
      port:
        description: Its port.
        type: int
        default: 5432
      owner:
        description: The operating system user to connect as; empty for the user that runs the module.
        type: str
        default: ""
  unit:
    description: A systemd unit that runs in place of PostgreSQL, with a file system that moves with it.
    type: dict
    suboptions:
      unit:
        description: Its name, without the suffix C(.service).
        type: str
        required: true
      directory:
        description: Where the file system is mounted when it runs.
        type: path
        required: true
  drbd:
    description: Name of a DRBD resource.
    type: str
  shared_disk:
    description: A device that another node also accesses.
    type: path
  fence_devices:
    description: The fence devices of all nodes, as for M(pgha.cluster.fence_check). The other nodes' are queried.
    type: list
    elements: dict
  watchdog:
    description: Also judge this node's watchdog fencing.
    type: bool
    default: false
    version_added: 0.2.0
  drift:
    description: Also look for changes to what the safety rules depend on.
    type: dict
    version_added: 0.2.0
    suboptions:
      stack:
        description: The stack.
        type: str
        required: true
      mode:
        description: The replication mode.
        type: str
        default: sync
      vips:
        description: The kinds of VIP that the cluster must have, such as V(write). By default those in the CIB.
        type: list
        elements: str
        version_added: 0.3.0
      record:
        description: The file of M(pgha.cluster.deploy_record).
        type: path
        required: true
      config_directory:
        description: The directory of C(postgresql.conf).
        type: path
"""

EXAMPLES = r"""
- name: Gather facts about PostgreSQL and the cluster
  pgha.cluster.server_info:
    name: n1
    manager: pacemaker
    postgres:
      data_directory: /var/lib/postgresql/15/main
      bin_directory: /usr/lib/postgresql/15/bin
      owner: postgres
  register: found

- name: Show the node's role
  ansible.builtin.debug:
    var: found.server.postgres.role
"""

RETURN = r"""
server:
  description:
    - C(crm) is the result of M(pgha.cluster.crm_info) or M(pgha.cluster.agent_info). With O(drift), its C(drift)
      lists each change as C(problem) and C(step).
    - C(addresses) lists the IP addresses of this node, except for loopback.
    - C(postgres) is the result of M(pgha.cluster.postgres_info). Its C(ground) describes the C(data_directory), with
      C(shared) if other users have files in its parent, C(mounted) if it is a mount point, and its siblings in
      C(beside).
    - With O(unit), C(postgres) holds C(unit), C(running), systemd's C(state), the unit's C(user) and C(group), and
      C(role). The role is V(primary) if it runs with its file system mounted, V(outside the cluster) if it runs
      without, V(stopped), or V(none) if it is not installed.
    - C(disk), if requested, is the result of M(pgha.cluster.drbd_info) or M(pgha.cluster.shared_disk_info). Its
      C(owner) holds the service's C(user) and C(group), and the IDs of all C(users) and C(groups) by name.
    - C(unheard) lists the addresses on which the running PostgreSQL does not listen.
    - C(watchdog), if requested, is a C(verdict) with C(reasons).
    - C(rejoin), if an automatic rejoin is due, has its C(state) and the C(reason).
    - C(backup), with C(pgha_backup), is this node's view of the repository.
    - C(vitals), on a deployed node, has known damage and the state of WAL replay. With O(drift) also the expiry of
      certificates, the state of the proxies, and files that postgres cannot access.
    - C(upgrading) is present while a major upgrade is not complete.
    - C(fencing), if requested, is the result of M(pgha.cluster.fence_check).
  returned: success
  type: dict
"""


from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.postgres import info as postgres
from ..module_utils.stacks import drift
from ..module_utils.stacks.gather import gather


def main() -> None:
    """Entry point."""
    arguments = {
        "name": {"type": "str", "required": True},
        "manager": {"type": "str", "choices": ["pacemaker", "agent", "patroni"], "required": True},
        "postgres": {"type": "dict", "options": postgres.ARGUMENTS},
        "unit": {
            "type": "dict",
            "options": {
                "unit": {"type": "str", "required": True},
                "directory": {"type": "path", "required": True},
            },
        },
        "drbd": {"type": "str"},
        "shared_disk": {"type": "path"},
        "fence_devices": {"type": "list", "elements": "dict"},
        "watchdog": {"type": "bool", "default": False},
        "drift": {"type": "dict", "options": drift.OPTIONS},
    }
    exclusive = [["postgres", "unit"], ["drbd", "shared_disk"]]
    run_module(
        arguments, lambda module: {"changed": False, "server": gather(module.params, run)}, mutually_exclusive=exclusive
    )


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One side of a switchover under Pacemaker."""

from __future__ import annotations

DOCUMENTATION = r"""
module: crm_switchover
short_description: Run one side of a switchover under Pacemaker
version_added: 0.1.0
description:
  - Runs on two nodes at the same time, on the primary with O(side=give) and on a standby with O(side=take). The two
    sides coordinate directly, and finish even if the Ansible controller is lost.
  - The primary writes a checkpoint, puts Pacemaker into maintenance mode, checks the standby again and shuts PostgreSQL
    down cleanly. The standby promotes once it has the primary's shutdown checkpoint, takes over the VIPs, and ends
    maintenance mode.
  - PgBouncer instances get C(PAUSE) just before the shutdown and C(RESUME) just after the VIPs have moved.
  - After any failure, Pacemaker resumes from the actual state without manual intervention.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.poolers
  - pgha.cluster.attributes.internal
  - pgha.cluster.instance
attributes:
  diff_mode:
    support: none
  idempotent:
    support: none
options:
  side:
    description: V(give) on the old primary, V(take) on the standby that is promoted.
    type: str
    required: true
    choices: [give, take]
  primary:
    description: Node name of the old primary.
    type: str
    required: true
  standby:
    description: Node name of the standby to promote.
    type: str
    required: true
  peer_host:
    description: An address of the other node.
    type: str
    required: true
  user:
    description: The role for the connection to the other node. It only needs to connect to the database C(postgres).
    type: str
    required: true
  password_file:
    description: A file in libpq's format with the password of O(user).
    type: path
    required: true
  ca_file:
    description: The CA certificate that verifies the other node's server certificate.
    type: path
    required: true
  mode:
    description: The replication mode.
    type: str
    choices: [sync, strict, async]
    default: sync
  state_directory:
    description: The resource agent's state directory.
    type: path
    required: true
  resource:
    description: The PostgreSQL primitive.
    type: str
    default: postgresql
  addresses:
    description: The VIPs that run on the primary.
    type: list
    elements: dict
    required: true
    suboptions:
      resource:
        description: Its C(IPaddr2) resource.
        type: str
        required: true
      ip:
        description: The address.
        type: str
        required: true
      prefix:
        description: Its network prefix length, in bits.
        type: int
        required: true
  slots:
    description: Replication slots that the new primary creates for the other nodes.
    type: list
    elements: str
    default: []
  rest:
    description: Maximum duration of maintenance mode in seconds. It then expires, even if both sides have died.
    type: int
    default: 90
  timeout:
    description: Seconds for the checkpoint before the stop, and again for the stop.
    type: int
    default: 300
"""

EXAMPLES = r"""
- name: Switch over from n1 to n2
  pgha.cluster.crm_switchover:
    side: "{{ 'give' if inventory_hostname == 'n1' else 'take' }}"
    primary: n1
    standby: n2
    peer_host: "{{ '10.0.1.12' if inventory_hostname == 'n1' else '10.0.1.11' }}"
    user: pgha_rewind
    password_file: /var/lib/postgresql/.pgpass
    ca_file: /etc/postgresql/17/main/pgha-ca.crt
    data_directory: /var/lib/postgresql/17/main
    bin_directory: /usr/lib/postgresql/17/bin
    state_directory: /var/lib/pgsql/tmp
    addresses:
      - {resource: write-address, ip: 10.0.0.100, prefix: 24}
"""

RETURN = r"""
phases:
  description: How long each phase took, in milliseconds, in order.
  returned: success
  type: dict
  sample: {"stop": 142, "proof": 21, "promotion": 64, "addresses": 97}
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import run
from ..module_utils.ocf.switchover import Options, run_candidate, run_old_primary
from ..module_utils.postgres.pooler import OPTIONS as POOLER

TEXT: dict[str, Any] = {"type": "str", "required": True}


def _work(module: AnsibleModule) -> dict[str, Any]:
    options = Options.of(module.params)
    if module.check_mode:
        return {"changed": True, "phases": {}}
    phases = run_old_primary(options, run) if module.params["side"] == "give" else run_candidate(options, run)
    return {"changed": True, "phases": phases}


def main() -> None:
    """Entry point."""
    path: dict[str, Any] = {"type": "path", "required": True}
    arguments = {
        "side": {**TEXT, "choices": ["give", "take"]},
        "primary": TEXT,
        "standby": TEXT,
        "peer_host": TEXT,
        "port": {"type": "int", "default": 5432},
        "user": TEXT,
        "password_file": path | {"no_log": False},
        "ca_file": path,
        "mode": {"type": "str", "choices": ["sync", "strict", "async"], "default": "sync"},
        "data_directory": path,
        "bin_directory": path,
        "socket_directory": {"type": "path", "default": "/var/run/postgresql"},
        "state_directory": path,
        "resource": {"type": "str", "default": "postgresql"},
        "addresses": {
            "type": "list",
            "elements": "dict",
            "required": True,
            "options": {"resource": TEXT, "ip": TEXT, "prefix": {"type": "int", "required": True}},
        },
        "slots": {"type": "list", "elements": "str", "default": []},
        "poolers": {"type": "list", "elements": "dict", "default": [], "options": POOLER},
        "rest": {"type": "int", "default": 90},
        "timeout": {"type": "int", "default": 300},
    }
    run_module(arguments, _work)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whose data the cluster goes on with."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_data_plan
short_description: Decides which server's data a cluster goes on with, and which servers get a copy
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Reads what was observed on every database server and returns one action a server.
  - Data that the cluster has recorded as proven (node attribute C(pgha-data=ready)) always wins over what the inventory
    names.
  - Refuses when the servers hold data of different clusters, when data lies where the inventory does not expect it, or
    cannot be read, where a disk is going to be mounted over it, and when another PostgreSQL has the port.
  - Refuses to start a cluster from a server when another one with the same data may have commits which that one lacks,
    and where C(ALTER SYSTEM) has set what the cluster sets.
  - Refuses settings that are lower than those which the data was written with, where PostgreSQL would start no standby
    with them (C(max_connections), C(max_worker_processes), C(max_wal_senders), C(max_prepared_transactions),
    C(max_locks_per_transaction)). The stack C(drbd) has no standby, and takes any.
  - Refuses to start a cluster from a database with C(wal_level=logical) where another value is wanted.
  - Refuses limits that leave no room for the replication slots, origins and prepared transactions in the data.
  - Refuses servers that would run different versions of PostgreSQL, or another one than their data is of.
  - Refuses data beside the files of others, and right on a mount point.
  - Refuses servers that cannot have the disk which the cluster's data is to be on, and a new cluster on such a disk
    where they know the user of the service by different numbers.
  - Refuses a shared disk that is not the one which the cluster runs on.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
options:
  primary:
    description: The server that the cluster starts from as long as it knows no proven data.
    type: str
    required: true
  cluster:
    description: Name of the cluster, by which it knows a disk that its servers share. Empty, nobody asks whose it is.
    type: str
    default: ""
  leaving:
    description: The server that is being removed. Any other one that the cluster alone knows is refused.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Decide what each data directory needs
  pgha.cluster.cluster_data_plan:
    primary: n1
    servers:
      - name: n1
        postgres: "{{ hostvars['n1'].observed.postgres }}"
      - name: n2
        postgres: "{{ hostvars['n2'].observed.postgres }}"
        settings:
          max_connections: 200
"""

RETURN = r"""
actions:
  description: Server name to C(initialise), C(adopt), C(clone) or C(keep).
  returned: success
  type: dict
  sample: {"n1": "initialise", "n2": "clone"}
steps:
  description: The same with the reason of each.
  returned: success
  type: list
  elements: dict
lines:
  description: The same for a person.
  returned: success
  type: list
  elements: str
joining:
  description:
    - The servers that a running cluster does not know yet, or knows only by the name of a machine that they replace.
    - Empty where no cluster runs.
  returned: success
  type: list
  elements: str
resources:
  description: The names of what the cluster runs, or is going to when it starts again; empty for a new one.
  returned: success
  type: list
  elements: str
  sample: [disk, filesystem, postgresql, write-address]
first:
  description: The server that holds the first data of a new cluster; empty for a cluster that knows its data.
  returned: success
  type: str
owner:
  description:
    - C(uid) and C(gid) for the user of the service where there is none yet, the same on every server.
    - Empty where each server has its own data, and where nobody knows that user yet.
  returned: success
  type: dict
  sample: {"uid": 105, "gid": 113}
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.operations.deploy import Action, data_plan, observed
from ..module_utils.operations.deploy_disks import refuse_other_numbers, refuse_without_disk, resources
from ..module_utils.operations.deploy_settings import (
    refuse_lowered,
    refuse_other_versions,
    refuse_too_few,
    refuse_without_logical,
)
from ..module_utils.operations.membership import joining, refuse_unnamed
from ..module_utils.postgres import pgdata_layout


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result, of checked arguments."""
    refuse_unnamed(params["servers"], params["leaving"])
    refuse_other_versions(params["servers"])
    refuse_without_disk(params["servers"], params["cluster"])
    servers = [observed(one) for one in params["servers"]]
    steps = data_plan(servers, params["primary"])
    kept = {step.server for step in steps if step.action is not Action.CLONE}
    made = any(step.action is Action.INITIALISE for step in steps)
    refuse_lowered(params["servers"], kept, first=made)
    pgdata_layout.refuse_to_cover(
        params["servers"], {one.name for one in servers if one.on_disk is False and not one.ready}
    )
    pgdata_layout.refuse(params["servers"], {step.server for step in steps if step.action is Action.KEEP})
    first = next((step.server for step in steps if step.action in (Action.INITIALISE, Action.ADOPT)), "")
    refuse_without_logical(params["servers"], first)
    refuse_too_few(params["servers"], kept)
    return {
        "changed": False,
        "actions": {step.server: step.action.value for step in steps},
        "steps": [step.as_result() for step in steps],
        "lines": [f"{step.server}: {step.action.value} ({step.reason})" for step in steps],
        "joining": joining(params["servers"]),
        "resources": resources(params["servers"]),
        "first": first,
        "owner": refuse_other_numbers(params["servers"], params["primary"]),
    }


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "primary": {"type": "str", "required": True},
    "cluster": {"type": "str", "default": ""},
    "leaving": {"type": "str", "default": ""},
}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()

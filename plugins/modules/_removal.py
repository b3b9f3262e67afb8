#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a host out of its cluster for good."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _removal
short_description: Take a host out of its cluster for good
description:
  - One step of C(remove_cluster.yml) or C(remove_standby.yml). It deletes no data and no backup.
extends_documentation_fragment:
  - pgha.cluster.attributes.internal
attributes:
  check_mode:
    support: none
    description: In check mode, the playbook only shows its plan.
  diff_mode:
    support: none
    description: It returns a list of its changes.
options:
  state:
    description: V(stopped) stops a standby, V(plain) restarts the primary under systemd, and V(cleared) stops the
      remaining services and deletes their secrets. V(left) does so for one standby whose cluster goes on.
    type: str
    choices: [stopped, plain, cleared, left]
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  postgres:
    description: The instance of a node, as the role C(postgresql) describes it.
    type: dict
  slots:
    description: The replication slots to drop.
    type: list
    elements: str
    default: []
  vips:
    description: The addresses to remove.
    type: list
    elements: str
    default: []
  node:
    description: Whether the host is a database node.
    type: bool
    default: false
  zookeeper:
    description: Whether the host runs the cluster's ZooKeeper.
    type: bool
    default: false
  config:
    description: PostgreSQL's configuration directory, if it is not below C(/etc/postgresql).
    type: str
    default: ""
  password_file:
    description: The password file of C(postgres).
    type: path
    default: /var/lib/postgresql/.pgpass
  stays_primary:
    description: Whether its PostgreSQL keeps running, and so keeps its key and its exporter.
    type: bool
    default: false
  reads_backups:
    description: Whether it keeps its access to the backup repositories.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Take a host out of its cluster for good
  pgha.cluster._removal:
    state: cleared
    cluster: shop
"""

RETURN = r"""
done:
  description: What was changed.
  returned: success
  type: list
  elements: str
"""

from dataclasses import fields
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.runner import Runner, run
from ..module_utils.node.removal import Duties, Removal
from ..module_utils.postgres.instance import Instance


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Run one step."""
    removal, given = Removal(params["cluster"], runner), params["postgres"]
    duties = Duties(**{duty.name: params[duty.name] for duty in fields(Duties)})
    if params["state"] == "cleared":
        removal.clear_host(params["vips"], duties)
    elif params["state"] == "left":
        removal.leave(duties)
    else:
        instance = Instance.of(given)
        if params["state"] == "stopped":
            removal.stop_standby(instance)
        else:
            removal.free_primary(instance, params["slots"])
    return {"changed": bool(removal.done), "done": removal.done}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": ["stopped", "plain", "cleared", "left"], "required": True},
        "cluster": {"type": "str", "required": True},
        "postgres": {"type": "dict"},
        "slots": {"type": "list", "elements": "str", "default": []},
        "vips": {"type": "list", "elements": "str", "default": []},
        "node": {"type": "bool", "default": False},
        "zookeeper": {"type": "bool", "default": False},
        "config": {"type": "str", "default": ""},
        "password_file": {"type": "path", "default": Duties.password_file, "no_log": False},
        "stays_primary": {"type": "bool", "default": False},
        "reads_backups": {"type": "bool", "default": False},
    }
    required = [("state", "stopped", ["postgres"]), ("state", "plain", ["postgres"])]
    run_module(arguments, lambda module: work(module.params, run), required_if=required, supports_check_mode=False)


if __name__ == "__main__":
    main()

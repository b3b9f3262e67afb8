#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one step of a major upgrade on a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pg_upgrade
short_description: Run one step of a major upgrade on a node
version_added: 0.2.0
description:
  - The steps of C(upgrade.yml). Run it as root, on a node that the current release has deployed.
  - V(begun) writes the journal C(/var/lib/pgha-upgrade.json), from which the later steps take the paths and the role.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  state:
    description:
      - V(inspected) only reads. V(checked) runs C(pg_upgrade --check). V(begun) copies the configuration.
      - V(linked) stops and upgrades the primary, and V(received) a standby. Both require that failover is paused.
      - V(rolled_back) starts the old version again, and V(absent) then removes the journal.
      - V(switched) starts the new version, and cannot be undone. V(sampled) collects statistics.
      - V(finished) rebuilds the indexes that V(linked) has taken out of use, and completes the statistics.
    type: str
    choices: [inspected, checked, begun, linked, received, rolled_back, absent, switched, sampled, finished]
    required: true
  new:
    description: For V(inspected), the instance of the new version, as the role C(postgresql) describes it.
    type: dict
  order:
    description: For V(checked) and V(begun), this node's order from M(pgha.cluster.cluster_upgrade_check).
    type: dict
  extensions:
    description: For V(checked), the extensions that the new version must have.
    type: list
    elements: str
    default: []
  accept_collations:
    description: For V(checked), only warn about collations whose rules change.
    type: bool
    default: false
  checkpoint:
    description: For V(received), the result of V(linked).
    type: str
"""

EXAMPLES = r"""
- name: Start the old version again
  pgha.cluster.pg_upgrade:
    state: rolled_back
"""

RETURN = r"""
node:
  description: The facts for M(pgha.cluster.cluster_upgrade_check).
  returned: for V(inspected)
  type: dict
bundle:
  description: The file that must be copied from the primary to the standbys.
  returned: for V(begun)
  type: str
checkpoint:
  description: The LSN of the old primary's last checkpoint.
  returned: for V(linked)
  type: str
role:
  description: V(primary), V(standby), or V(passive) for a node without the disk.
  returned: for V(finished)
  type: str
lines:
  description: What is left for the operator.
  returned: for V(finished)
  type: list
  elements: str
"""

import time
from collections.abc import Callable
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ..module_utils.backup.config import is_configured
from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import file_lock
from ..module_utils.common.system.users import as_owner
from ..module_utils.node import config
from ..module_utils.node.managers.base import manager_of
from ..module_utils.node.state import snapshot
from ..module_utils.postgres.instance import Instance
from ..module_utils.upgrade import catalogs, preflight, stale, steps
from ..module_utils.upgrade.places import JOURNAL

LOCK = Path("/run/pgha-upgrade.lock")
STATES = [
    "inspected",
    "checked",
    "begun",
    "linked",
    "received",
    "rolled_back",
    "absent",
    "switched",
    "sampled",
    "finished",
]


def is_paused() -> bool:
    """Return whether failover is paused."""
    return manager_of(config.load()).is_paused()


def inspect(given: dict[str, Any]) -> dict[str, Any]:
    """Return the facts of this node."""
    node, state = config.load(), snapshot.read(time.monotonic())
    if not node.instance.data_directory:
        raise PghaError(f"This cluster runs {node.unit}, and not PostgreSQL.")
    if not node.instance.version:
        raise PghaError(
            "The settings of this node are those of an earlier release.", next_step="run the deploy playbook"
        )
    new = Instance.of(given)
    return {
        **preflight.running(node.instance, new),
        "new": asdict(new),
        "journal": steps.read_journal(),
        "agent": node.agent,
        "paused": is_paused(),
        "redundant": state is not None and state.redundant,
        "backups": is_configured(node.cluster),
    }


def step(node: steps.Node, params: dict[str, Any], paused: Callable[[], bool] = is_paused) -> dict[str, Any]:
    """Run a step after the journal is written."""
    state = params["state"]
    if state in ("linked", "received") and not paused():
        raise PghaError("Failover is not paused, so PostgreSQL is not stopped.")
    if state in ("rolled_back", "absent") and node.phase == steps.SWITCHED:
        raise PghaError("The new version has been started, which cannot be undone.", next_step="run upgrade.yml again")
    if state == "linked":
        return node.link()
    if state == "received":
        node.receive(params["checkpoint"])
    elif state == "rolled_back":
        node.roll_back(paused=paused())
    elif state == "switched":
        return {"lines": [], "role": node.role, "warnings": node.switch(paused=paused())}
    lines = []
    if state == "finished" and node.role == steps.PRIMARY:
        lines += as_owner(stale.beside_clients, node.upgrade, node.upgrade.new.login())
    if state in ("sampled", "finished") and node.role == steps.PRIMARY:
        lines += as_owner(catalogs.analyze, node.upgrade.new, state == "sampled")
    if state == "finished":
        lines += node.finish()
    if state in ("finished", "absent"):
        JOURNAL.unlink()
    return {"lines": lines, "role": node.role}


def work(params: dict[str, Any], warn: Callable[[str], None], *, check_mode: bool) -> dict[str, Any]:
    """Run one step. That of an interrupted run may still be in progress, and ends first."""
    with file_lock(LOCK):
        if params["state"] == "inspected":
            return {"changed": False, "node": inspect(params["new"])}
        if check_mode:
            return {"changed": True}
        if params["state"] == "checked":
            node, accept = steps.Node.of(params["order"]), params["accept_collations"]
            for warning in preflight.check(node.upgrade, node.role, params["extensions"], accept_collations=accept):
                warn(warning)
            return {"changed": False}
        if params["state"] == "begun":
            node = steps.Node.of(params["order"])
            node.begin()
            return {"changed": True, "bundle": str(node.bundle)}
        if journal := steps.read_journal():
            return {"changed": True, **step(steps.Node.of(journal), params)}
    if params["state"] in ("linked", "received"):
        raise PghaError("No upgrade has begun on this node.")
    return {"changed": False, "lines": [], "role": ""}


def main() -> None:
    """Entry point."""
    arguments = {
        "state": {"type": "str", "choices": STATES, "required": True},
        "new": {"type": "dict"},
        "order": {"type": "dict"},
        "extensions": {"type": "list", "elements": "str", "default": []},
        "accept_collations": {"type": "bool", "default": False},
        "checkpoint": {"type": "str"},
    }
    required = [
        ("state", "inspected", ["new"]),
        ("state", "checked", ["order"]),
        ("state", "begun", ["order"]),
        ("state", "received", ["checkpoint"]),
    ]
    run_module(
        arguments, lambda module: work(module.params, module.warn, check_mode=module.check_mode), required_if=required
    )


if __name__ == "__main__":
    main()

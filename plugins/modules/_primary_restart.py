#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart PostgreSQL on the primary without a failover."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _primary_restart
short_description: Restart PostgreSQL on the primary without a failover
description:
  - Runs on the primary of a streaming stack, and waits until its standbys have replayed the WAL of the restart.
author:
  - pgha.cluster contributors (@pgha)
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
"""

EXAMPLES = r"""
- name: Restart the primary in place
  pgha.cluster._primary_restart:
"""

RETURN = r"""
#"""

import contextlib
import time
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.wait import wait_until
from ..module_utils.node import config
from ..module_utils.node.managers.base import PROMOTE_SECONDS, Manager, manager_of, wait_until_redundant
from ..module_utils.node.state.service import PostgresProbe
from ..module_utils.node.state.snapshot import PRIMARY
from ..module_utils.postgres.pooler import checkpoints


def work(node: config.NodeConfig, manager: Manager, *, check_mode: bool) -> dict[str, Any]:
    """Restart it, unless it has lost its role or its standby since the preconditions were checked."""
    view = manager.read()[0]
    if view.role != PRIMARY or view.paused or not view.candidates:
        raise PghaError(
            f"{node.name} is no longer the primary of a redundant cluster.", next_step="run the status playbook"
        )
    if check_mode:
        return {"changed": True}
    checkpoints(node.instance.login())
    with contextlib.closing(PostgresProbe(node)) as probe:
        postmaster = probe.processes.identify()
        manager.restart_primary()
        wait_until(
            lambda: probe.read([]).state == PRIMARY,
            time.monotonic() + PROMOTE_SECONDS,
            f"{node.name} is the primary again",
            0.1,
        )
        if probe.processes.identify() == postmaster:
            raise PghaError(f"PostgreSQL on {node.name} was not restarted.", next_step="run the status playbook")
        wait_until_redundant(manager, node.name)
        position, standbys = probe.link.poll().position, [name.lower() for name in node.peers if name != node.name]

        def replayed() -> bool:
            senders = probe.link.poll().senders
            return all(name in senders and (senders[name].replayed or 0) >= position for name in standbys)

        wait_until(replayed, time.monotonic() + PROMOTE_SECONDS, "the standbys have replayed the new limits", 0.2)
    return {"changed": True}


def main() -> None:
    """Entry point."""
    run_module({}, lambda module: work(node := config.load(), manager_of(node), check_mode=module.check_mode))


if __name__ == "__main__":
    main()

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node does for ``pgha switchover``: report its facts, judge those of all nodes, and run its side.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Mapping
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.runner import run
from ..model.config import ClusterConfig, Mode
from ..node import config
from ..node.managers.base import Manager, Switchover, manager_of, wait_until_redundant
from ..node.state.snapshot import STANDBY
from ..operations.reasons import refuse_operation
from ..operations.switchover import ACCEPTABLE, Plan, plan_switchover
from ..postgres.pooler import OPTIONS, Poolers
from ..stacks.gather import gather
from ..stacks.registry import stack_named
from .channel import WORK_SECONDS, Channel, Settings


def facts(settings: Settings) -> dict[str, Any]:
    """Return this node's facts without the configured values, which may hold a password: they travel unencrypted."""
    found = gather(settings.facts, run)
    found["postgres"].pop("configured", None)
    return found


def _poolers(settings: Settings, *, pause: bool) -> Poolers:
    return Poolers(
        [{**login, "port": login.get("port") or OPTIONS["port"]["default"]} for login in settings.poolers if pause]
    )


def plan(settings: Settings, answers: Mapping[str, dict[str, Any]], request: Mapping[str, Any]) -> Plan:
    """Judge the facts as the playbook does."""
    if unknown := sorted(set(request["accept"]) - ACCEPTABLE):
        raise PghaError(f"--accept does not know {unknown[0]}. The codes are {', '.join(sorted(ACCEPTABLE))}.")
    if request["target"] not in ("", *settings.nodes):
        raise PghaError(f"There is no node {request['target']}. The database nodes are {', '.join(settings.nodes)}.")
    stack = stack_named(settings.expected["stack"])
    cluster = stack.read_discovered(stack.discovered(answers), ClusterConfig(mode=Mode(settings.expected["mode"])))
    refuse_operation(cluster, request["target"])
    found = plan_switchover(cluster, request["target"], request["accept"], on_node=True)
    if request.get("primary", found.primary) != found.primary:
        raise PghaError(f"{found.primary} has become the primary in the meantime. {UNCHANGED}", next_step="pgha why")
    if found.needed and request["check"]:
        _poolers(settings, pause=request["pause"]).checked()
    return found


def run_side(channel: Channel, settings: Settings, order: Mapping[str, Any]) -> None:
    """Hand over or take over, whatever becomes of the coordinator."""
    node, poolers = config.load(), _poolers(settings, pause=order["pause"])
    vips = [
        {"resource": f"{kind}-address", "ip": vip["address"], "prefix": int(vip["prefix"])}
        for kind in ("write", "replication")
        if (vip := settings.vips.get(kind))
    ]
    manager = manager_of(node)
    switchover = Switchover(
        order["primary"], order["target"], poolers, vips, settings.password_file, lambda line: channel.send(line=line)
    )
    config.SWITCHOVER.parent.mkdir(exist_ok=True)
    config.SWITCHOVER.touch()
    channel.send()
    try:
        if node.name == switchover.primary:
            manager.hand_over(switchover)
            wait_until_redundant(manager, switchover.target, STANDBY if node.streaming else "")
            channel.send()
        else:
            _take_over(channel, manager, switchover)
    finally:
        config.SWITCHOVER.unlink(missing_ok=True)


def _take_over(channel: Channel, manager: Manager, switchover: Switchover) -> None:
    try:
        manager.take_over(switchover)
        channel.send()
    except PghaError as error:
        logging.getLogger("pgha-control").warning("%s", failure := f"{switchover.target}: {error.as_result()['msg']}")
        channel.send(failure=failure)
    finally:
        # The channel ends when the primary's side has ended or died, or the coordinator has.
        with contextlib.suppress(PghaError):
            channel.receive(WORK_SECONDS)
        switchover.poolers.resume()

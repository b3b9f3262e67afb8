# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node does for ``pgha switchover``: report its facts, judge those of all nodes, and run its side."""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Mapping
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.runner import run
from ..model.cluster import ClusterState
from ..model.config import ClusterConfig, Mode
from ..model.report import ManagerReport
from ..node import config
from ..node.managers.base import manager_of
from ..operations.reasons import refuse_operation
from ..operations.switchover import Plan, plan_switchover, refuse_unknown_codes
from ..postgres.pooler import Poolers
from ..stacks.crm_keys import crm_keys
from ..stacks.gather import gather
from ..stacks.registry import collect, read_cluster
from . import operations
from .channel import WORK_SECONDS, Channel, Settings
from .tasks import Order


def facts(settings: Settings) -> dict[str, Any]:
    """Return this node's facts without the configured values, which may hold a password: they travel unencrypted."""
    found = gather(settings.facts, run)
    found["postgres"].pop("configured", None)
    # A pgha of release 0.4.0 reads Pacemaker's keys on every stack, and would take the cluster manager for stopped.
    if report := found["crm"].get("report"):
        found["crm"] |= crm_keys(ManagerReport.of(report))
    return found


def cluster_of(settings: Settings, answers: Mapping[str, dict[str, Any]]) -> ClusterState:
    """Return the state that the playbooks would make of these facts."""
    servers = collect(settings.expected["stack"], answers)
    return read_cluster(servers, ClusterConfig(mode=Mode(settings.expected["mode"])))


def _poolers(settings: Settings, *, pause: bool) -> list[dict[str, Any]]:
    return settings.poolers if pause else []


def plan(settings: Settings, answers: Mapping[str, dict[str, Any]], request: Mapping[str, Any]) -> Plan:
    """Judge the facts as the playbook does."""
    refuse_unknown_codes(request["accept"], "--accept")
    if request["target"] not in ("", *settings.nodes):
        raise PghaError(f"There is no node {request['target']}. The database nodes are {', '.join(settings.nodes)}.")
    cluster = cluster_of(settings, answers)
    refuse_operation(cluster, request["target"])
    found = plan_switchover(cluster, request["target"], request["accept"], on_node=True)
    if request.get("primary", found.primary) != found.primary:
        raise PghaError(f"{found.primary} has become the primary in the meantime. {UNCHANGED}", next_step="pgha why")
    if found.needed and request["check"]:
        Poolers.of(_poolers(settings, pause=request["pause"])).checked()
    return found


def run_side(channel: Channel, settings: Settings, order: Mapping[str, Any]) -> None:
    """Hand over or take over, whatever becomes of the coordinator."""
    node, poolers = config.load(), _poolers(settings, pause=order["pause"])
    manager = manager_of(node)
    switchover = Order(order["primary"], order["target"], poolers, settings.vips).switchover(
        lambda line: channel.send(line=line)
    )
    channel.send()
    if node.name == switchover.primary:
        operations.hand_over(node, manager, switchover)
        channel.send()
        return
    with operations.take_over(manager, switchover) as error:
        failure = f"{switchover.target}: {error.as_result()['msg']}" if error else ""
        if failure:
            logging.getLogger("pgha-control").warning("%s", failure)
        channel.send(failure=failure)
        # The channel ends when the primary's side has ended or died, or the coordinator has.
        with contextlib.suppress(PghaError):
            channel.receive(WORK_SECONDS)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of ``pgha`` that judge the facts of all nodes."""

from __future__ import annotations

import argparse
import contextlib
import json
import sys
import time
import uuid
from collections.abc import Callable
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.wait import wait_until
from ..model.cluster import ClusterState
from ..node.state import snapshot
from .channel import Settings, connect

PUBLISH_SECONDS = 10.0


def _print(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def _require_terminal(operation: str) -> None:
    if not sys.stdin.isatty():
        raise PghaError(f"There is no terminal to confirm the {operation} on. {UNCHANGED}", next_step="add --yes")


def _confirm(question: str) -> None:
    _print(f"{question} [y/N]")
    if sys.stdin.readline().strip().lower() not in ("y", "yes"):
        raise PghaError(f"It was not confirmed. {UNCHANGED}")


def why(options: argparse.Namespace, settings: Settings, *, observed: bool) -> None:
    """Explain this node's role.

    :param observed: pgha-observer publishes a current state.
    """
    from .service import Survey  # noqa: PLC0415
    from .why import explain, lines  # noqa: PLC0415

    with contextlib.closing(Survey(settings)) as survey:
        if own := survey.facts[settings.name]:
            own.setdefault("vitals", {})["observer_stale"] = not observed
        answer = explain(settings, survey.facts, survey.silent)
    _print(json.dumps(answer, indent=2) if options.json else "\n".join(lines(answer)))


def wait_until_published(primary: str, seconds: float = PUBLISH_SECONDS) -> None:
    """Wait until ``pgha status`` shows the result of an operation. pgha-observer learns of it a moment later."""

    def published() -> bool:
        state = snapshot.read(time.monotonic())
        return state is None or (state.redundant and state.manager.primary == primary)

    # After that, it has a reason of its own to call the cluster not redundant.
    with contextlib.suppress(PghaError):
        wait_until(published, time.monotonic() + seconds, "pgha-observer has published the new roles", 0.05)


def switchover(options: argparse.Namespace, settings: Settings) -> None:
    """Have this node's pgha-control switch over, and show its progress."""
    accepted = [code.strip() for codes in options.accept for code in codes.split(",") if code.strip()]
    request = {"verb": "switchover", "target": options.target, "accept": accepted, "pause": not options.no_pause}

    def call(*, check: bool) -> dict[str, Any]:
        with contextlib.closing(connect(settings, settings.name)) as channel:
            channel.send(**request, check=check)
            return channel.follow(_print)

    if options.check:
        call(check=True)
        _print(UNCHANGED)
        return
    if not options.yes:
        _require_terminal("switchover")
        if not (plan := call(check=True))["needed"]:
            return
        _confirm(f"Switch {settings.expected['cluster']} over from {plan['primary']} to {plan['target']}?")
        # The answer may have taken hours, so everything is checked again.
        request |= {"primary": plan["primary"], "target": plan["target"]}
    if (plan := call(check=False))["needed"]:
        wait_until_published(plan["target"])


def _plan(settings: Settings, judge: Callable[[ClusterState], dict[str, Any]]) -> dict[str, Any]:
    """Judge the facts of all nodes as the playbook does. A node that does not answer is unknown."""
    from ..operations.reasons import refuse_operation  # noqa: PLC0415
    from .service import Survey  # noqa: PLC0415
    from .switchover import cluster_of  # noqa: PLC0415

    with contextlib.closing(Survey(settings)) as survey:
        for reason in survey.silent.values():
            _print(reason)
        cluster = cluster_of(settings, survey.facts)
    refuse_operation(cluster, settings.name)
    return judge(cluster)


def _confirmed(options: argparse.Namespace, question: str, plan: Callable[[], dict[str, Any]]) -> dict[str, Any]:
    """Return the plan to act on. The answer may take hours, so everything is checked again after it."""
    asks = not options.yes and not options.check
    if asks:
        _require_terminal(options.verb)
    first = plan()
    for line in first["lines"]:
        _print(line)
    if not asks or first.get("targets") == []:
        return first
    _confirm(question)
    if (again := plan())["lines"] != first["lines"]:
        for line in again["lines"]:
            _print(line)
    return again


def _follow(task: Callable[[str], dict[str, Any]]) -> None:
    """Show the progress of an operation, which continues if this session ends."""
    token, shown = uuid.uuid4().hex, {""}
    while True:
        result = task(token)
        for line in result["lines"] if "lines" in result else [result["progress"]]:
            if line not in shown:
                shown.add(line)
                _print(line)
        if result.get("finished", True):
            return


def failover(options: argparse.Namespace, settings: Settings) -> None:
    """Promote this node. That needs neither a peer nor pgha-control."""
    from ..operations.failover import plan_failover  # noqa: PLC0415
    from . import tasks  # noqa: PLC0415

    name, peer_is_off = settings.name, options.peer_is_off
    if peer_is_off and settings.facts["manager"] != "agent":
        raise PghaError(f"--peer-is-off is only for pgha-agent. {UNCHANGED}", next_step="run this without it")

    def judge(cluster: ClusterState) -> dict[str, Any]:
        return plan_failover(cluster, name, options.accept_loss, peer_is_off=peer_is_off, on_node=True)

    plan = _confirmed(
        options, f"Make {name} the primary of {settings.expected['cluster']}?", lambda: _plan(settings, judge)
    )
    _follow(lambda token: tasks.failover(token, options.check, plan["may_lose_commits"], peer_is_off))
    _print(UNCHANGED if options.check else f"{name} is the primary.")


def rebuild(options: argparse.Namespace, settings: Settings) -> None:
    """Make this node a standby."""
    from ..operations.rebuild_standby import plan_rebuild  # noqa: PLC0415
    from . import tasks  # noqa: PLC0415
    from .operations import Rebuild  # noqa: PLC0415

    def judge(cluster: ClusterState) -> dict[str, Any]:
        if any(node.name == settings.name and node.site.phase.unmanaged for node in cluster.nodes):
            raise PghaError(f"This node follows another site. {UNCHANGED}", next_step="run rebuild_standby.yml")
        return plan_rebuild(cluster, settings.name, options.how, "pgha why")

    question = f"Rebuild {settings.name} as a standby of {settings.expected['cluster']}?"
    if _confirmed(options, question, lambda: _plan(settings, judge))["targets"]:
        request = Rebuild(options.how, data_loss=bool(options.accept))
        _follow(lambda token: tasks.rebuild(token, options.check, request))
        _print(UNCHANGED if options.check else f"{settings.name} is a standby that can take over.")

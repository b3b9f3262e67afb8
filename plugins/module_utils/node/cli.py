# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command ``pgha``, which is the same on the nodes of every stack."""

from __future__ import annotations

import argparse
import json
import os
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from ..agent.control.nagios import UNKNOWN
from ..common.errors import PghaError
from . import config
from .monitoring import events, nagios
from .monitoring.endpoints import lag_limit
from .state import snapshot
from .state.snapshot import Snapshot

FAILED, DENIED, STALE = 1, 3, 4
"""Exit statuses, as those of pgha-agent. 2 is a usage error, and ``check`` has those of a Nagios plugin."""
HELP = {
    "status": "show the state of this node and the cluster",
    "why": "explain the role of this node, what the cluster waits for, and the next command",
    "switchover": "make a standby the primary, without losing a commit",
    "failover": "make this node the primary, when the cluster does not do that by itself",
    "rebuild": "make this node a standby of the primary again",
    "forget": "give up this node's term and role in pgha-agent, so that another can be the primary; the data is kept",
    "check": "run a monitoring check (Nagios plugin conventions)",
    "events": "list the latest events that this node has recorded",
    "pause": "suspend automatic failover and rejoin",
    "resume": "resume them",
}


def size(text: str) -> int:
    """Read a size; argparse names this function in its error."""
    return lag_limit(text)


def count(text: str) -> int:
    """Read a positive number."""
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def parser() -> argparse.ArgumentParser:
    """Return the argument parser."""
    top = argparse.ArgumentParser(prog="pgha", description="Shows and operates this node of a pgha.cluster cluster.")
    verbs = top.add_subparsers(dest="verb", required=True, metavar="COMMAND")
    commands = {name: verbs.add_parser(name, help=text) for name, text in HELP.items()}
    for name in ("status", "why", "events"):
        commands[name].add_argument("--json", action="store_true", help="print JSON")
    commands["events"].add_argument("-n", "--last", type=count, default=20, metavar="COUNT", help="how many to list")
    for level, default in (("warning", "64MB"), ("critical", "256MB")):
        text = f"the {level} threshold for the replication lag"
        commands["check"].add_argument(f"--lag-{level}", type=size, default=default, metavar="SIZE", help=text)
    add = commands["switchover"].add_argument
    add("target", nargs="?", default="", help="the node to promote; by default the best standby")
    add(
        "--accept",
        action="append",
        default=[],
        metavar="CODES",
        help="accept these side effects, as a refusal names them",
    )
    add("--no-pause", action="store_true", help="do not pause PgBouncer")
    add = commands["failover"].add_argument
    add(
        "--accept-loss",
        default="",
        metavar="NODE",
        help="this node, to accept losing commits that it lacks",
    )
    add(
        "--peer-is-off",
        action="store_true",
        help="skip pgha-agent's fencing: you know that every unreachable node is off",
    )
    commands["rebuild"].add_argument(
        "--how",
        choices=("cheapest", "clone", "backup"),
        default="cheapest",
        help="rewind if that is safe, copy all data from the primary, or restore it from the backup repository",
    )
    commands["rebuild"].add_argument(
        "--accept", choices=("data_loss",), help="rewind although only this node may have some commits"
    )
    commands["forget"].add_argument("--stop", action="store_true", help="also if it is a running primary, which stops")
    for name in ("switchover", "failover", "rebuild"):
        commands[name].add_argument("--check", action="store_true", help="only check the preconditions")
        commands[name].add_argument("-y", "--yes", action="store_true", help="do not ask for confirmation")
    return top


def status_lines(state: Snapshot, *, streaming: bool) -> Iterator[str]:
    """Describe a state."""
    manager, service = state.manager, state.service
    redundancy = "redundant" if state.redundant else "NOT REDUNDANT"
    site = state.vitals.site_view
    summary = f"primary {manager.primary or 'NONE'}; {redundancy}"
    summary = f"standby cluster of {site.source}; lag {site.describe_lag()}" if site.phase.unmanaged else summary
    yield f"{state.cluster} ({state.stack}): {summary}"
    details = []
    if service.timeline is not None:
        details.append(f"timeline {service.timeline}")
    if service.lsn is not None:
        details.append(f"LSN {service.lsn}")
    if service.streaming:
        details.append(f"{service.lag_bytes} bytes behind")
    if state.synchronous:
        details.append("synchronous")
    yield ", ".join([f"{state.name} (this node): {service.state}", *details])
    for one in service.replicas:
        yield f"{one['name']}: {one['state']}, {one['sync_state']}, {one['lag_bytes']} bytes behind"
    members = ", ".join(f"{name} {membership}" for name, membership in sorted(manager.members.items()))
    if not site.phase.unmanaged:
        yield f"members: {members or 'unknown'}; quorum: {'yes' if manager.quorum else 'NO'}"
    yield from (f"problem: {text}" for _level, text in nagios.findings(state, streaming=streaming))


def event_line(event: dict[str, Any]) -> str:
    """Describe an event."""
    when = time.strftime("%Y-%m-%d %H:%M:%S %z", time.localtime(event["time"]))
    return f"{when}  {event['severity']:8}  {event['kind']}: {event['text']}"


def _run_as_root(options: argparse.Namespace, node: config.NodeConfig, published: Path) -> str:
    """These import their code late, because monitoring runs the other commands often."""
    if options.verb in ("pause", "resume"):
        from .managers.base import manager_of  # noqa: PLC0415

        return manager_of(node).set_paused(options.verb == "pause")
    if options.verb == "forget":
        from .managers.agent import AgentManager  # noqa: PLC0415

        if not node.agent:
            raise PghaError("Only pgha-agent has a term to forget, and this cluster does not use it.")
        AgentManager(node).forget_term(stop=options.stop)
        return f"{node.name} has given up its term and its role."
    from ..control import channel, commands  # noqa: PLC0415

    if options.verb == "why":
        commands.why(options, channel.Settings.load(), observed=snapshot.read(time.monotonic(), published) is not None)
    else:
        getattr(commands, options.verb)(options, channel.Settings.load())
    return ""


def _run(options: argparse.Namespace, node: config.NodeConfig, published: Path, log: Path) -> tuple[int, str]:
    if options.verb == "events":
        found = events.read_log(log)[-options.last :]
        return 0, json.dumps(found, indent=2) if options.json else "\n".join(map(event_line, found)) or "No events."
    if options.verb not in ("status", "check"):
        if os.geteuid() != 0:
            return DENIED, f"Only root may run 'pgha {options.verb}'."
        return 0, _run_as_root(options, node, published)
    state = snapshot.read(time.monotonic(), published)
    if options.verb == "check":
        return nagios.check(state, options.lag_warning, options.lag_critical, streaming=node.streaming)
    if state is None:
        return STALE, nagios.STALE
    if options.json:
        return 0, json.dumps(state.report(), indent=2)
    return 0, "\n".join(status_lines(state, streaming=node.streaming))


def main(
    arguments: Sequence[str], path: Path = config.PATH, published: Path = snapshot.PATH, log: Path = events.LOG
) -> int:
    """Run a command line and return the exit status."""
    checking = list(arguments[:1]) == ["check"]
    try:
        options = parser().parse_args(arguments)
        status, text = _run(options, config.load(path), published, log)
    except SystemExit as ended:
        # For Nagios, the 2 of a usage error would mean CRITICAL.
        return UNKNOWN if checking and ended.code else int(ended.code or 0)
    except KeyboardInterrupt:
        status, text = FAILED, "Interrupted. An operation that has started continues: run 'pgha why'."
    except PghaError as error:
        status, text = (UNKNOWN, f"PGHA UNKNOWN - {error}") if checking else (FAILED, error.as_result()["msg"])
    (sys.stdout if checking or not status else sys.stderr).write(text and text + "\n")
    return status

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha-agent check``: turns the agent's status into a Nagios plugin result. Pure."""

from __future__ import annotations

from typing import Any

OK, WARNING, CRITICAL, UNKNOWN = 0, 1, 2, 3
LEVEL_NAMES = ("OK", "WARNING", "CRITICAL", "UNKNOWN")
SUBJECTS = ("all", "agent", "lag", "redundancy", "fencing", "write")
WORST_FIRST = (CRITICAL, UNKNOWN, WARNING, OK)
LAG_FACTOR = 4
"""By default, a lag of this many times the warning threshold is critical."""
STALE_SECONDS = 5.0
"""A working main loop ticks several times a second."""

Finding = tuple[int, str]


def check(
    status: dict[str, Any] | None, subject: str = "all", lag_warning: int | None = None, lag_critical: int | None = None
) -> tuple[int, str]:
    """Return the exit code and the output line.

    :param status: the agent's status; None if it does not respond.
    :param lag_warning: in bytes; defaults to the configured limit.
    """
    if status is None:
        # No response is a failure (S3): a node without an agent must not keep the write VIP for long.
        return CRITICAL, f"PGHA {subject} CRITICAL - pgha-agent does not respond"
    limit = status["lag_limit_bytes"]
    limits = (lag_warning or limit, lag_critical or LAG_FACTOR * (lag_warning or limit))
    checks = {
        "agent": lambda: _agent(status),
        "lag": lambda: _lag(status, limits),
        "redundancy": lambda: _redundancy(status),
        "fencing": lambda: _fencing(status),
        "write": lambda: _write(status),
    }
    subjects = [name for name in SUBJECTS if name not in ("all", "write")] if subject == "all" else [subject]
    found = [checks[name]() for name in subjects]
    worst = min((level for level, _text in found), key=WORST_FIRST.index)
    # A pager shows one line, so list only the findings of the worst level.
    text = "; ".join(text for level, text in found if level == worst)
    values = perfdata(status["lag_bytes"], limits, redundant=status["redundant"], primary=status["write"])
    silence = f"silence={status['peer_state']['silent_for']:.3f}s;;;0;"
    return worst, f"PGHA {subject} {LEVEL_NAMES[worst]} - {text} | {values} {silence}"


def perfdata(lag: int | None, limits: tuple[int, int], *, redundant: bool, primary: bool) -> str:
    """Return the performance data that ``pgha check`` has too. An unknown value is U, by the plugin conventions."""
    behind = "U" if lag is None else f"{lag}B"
    return f"lag={behind};{limits[0]};{limits[1]};0; redundant={int(redundant)};;;0;1 primary={int(primary)};;;0;1"


def _agent(status: dict[str, Any]) -> Finding:
    if status["looked_ago"] > STALE_SECONDS:
        return CRITICAL, f"pgha-agent has been hanging for {status['looked_ago']:.0f} s"
    if status["error"]:
        return CRITICAL, status["error"]
    if status["paused"]:
        return WARNING, "pgha-agent is paused and takes no action"
    if status["missing_addresses"]:
        return WARNING, "pgha-agent is not listening on " + ", ".join(status["missing_addresses"])
    for name, state in status.get("nodes", {status["peer"]: status["peer_state"]}).items():
        if not state["fresh"]:
            return WARNING, f"no heartbeat from {name} for {state['silent_for']:.0f} s"
    return OK, f"{status['name']} is {status['role']} in term {status['reign']}"


def _lag(status: dict[str, Any], limits: tuple[int, int]) -> Finding:
    lag = status["lag_bytes"]
    if not status["peer"]:
        return OK, "there is no standby"
    if lag is None:
        return UNKNOWN, "the replication lag is unknown"
    level = CRITICAL if lag >= limits[1] else WARNING if lag >= limits[0] else OK
    return level, f"the standby is {lag} bytes behind"


def _redundancy(status: dict[str, Any]) -> Finding:
    if status["role"] == "out":
        return CRITICAL, "the data on this node is not a verified copy of the primary: run rebuild_standby.yml"
    if status.get("etcd") and status["etcd"]["problem"] and status["peer_state"]["fresh"]:
        return WARNING, f"failover is blocked, because etcd cannot decide: {status['etcd']['problem']}"
    if status["redundant"] and status["reach"] is False:
        return WARNING, "no ping target responds: failover is blocked, and a primary that loses its standby stops"
    if status["redundant"] and status["stack"] == "vote" and status["arbiter"] == "silent":
        return WARNING, "the witness does not respond, and failover is blocked without it"
    if status["redundant"]:
        return OK, f"the cluster tolerates the loss of {'any one' if 'nodes' in status else 'either'} node"
    if status["write"]:
        return WARNING, f"no standby could take over: {status['decision']['text']}"
    if status["role"] == "primary":
        return CRITICAL, f"the primary does not accept writes: {status['decision']['text']}"
    return WARNING, f"this standby could not take over: {status['decision']['text']}"


def _fencing(status: dict[str, Any]) -> Finding:
    if not status["fencing"]:
        effect = "etcd decides" if status.get("etcd") else "writes stop while the standby is down"
        return OK, f"no fence device; {effect}"
    if status["fenced"] == "failed":
        return CRITICAL, f"{status['peer']} could not be powered off"
    if status["fence_device"] == "failed":
        return WARNING, f"a fence device of {status['peer']} does not respond"
    if status["fence_device"] == "unknown":
        return UNKNOWN, f"the fence devices of {status['peer']} have not been checked yet"
    return OK, f"{status['peer']} can be powered off"


def _write(status: dict[str, Any]) -> Finding:
    if status["write"] and status["looked_ago"] <= STALE_SECONDS:
        return OK, "this node may hold the write VIP"
    return CRITICAL, f"this node must not hold the write VIP: {status['role']}, PostgreSQL {status['postgres']}"

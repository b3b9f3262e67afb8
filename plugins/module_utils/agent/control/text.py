# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The human-readable output of ``pgha-agent status`` and ``pgha-agent why``. Pure."""

from __future__ import annotations

import time
from typing import Any

LAST_EVENTS = 15


def _peer_line(name: str, state: dict[str, Any]) -> str:
    if not (heard := state["heard"]):
        return f"{name}: no heartbeat yet"
    text = f"{heard['role']} in term {heard['reign']}, PostgreSQL {heard['postgres']}"
    silence = "" if state["fresh"] else f"not responding; {state['silent_for']:.1f} s ago it was "
    return f"{name}: {silence}{text}"


def status_text(status: dict[str, Any]) -> str:
    """Return the status as a few lines."""
    others = status.get("nodes", {status["peer"]: status["peer_state"]})
    lag = "unknown" if status["lag_bytes"] is None else f"{status['lag_bytes']} bytes"
    lines = [
        f"{status['name']}: {status['role']} in term {status['reign']}, PostgreSQL {status['postgres']}"
        + ("" if status["healthy"] else " (unhealthy)"),
        *(_peer_line(name, state) for name, state in others.items()),
        f"redundant: {_yes(status['redundant'])}   lag: {lag}   may hold the write VIP: {_yes(status['write'])}",
        f"decision: {status['decision']['text']} ({status['decision']['reason']}, for {_age(status['decision'])})",
    ]
    lines += [f"running: {action}" for action in status["running"]]
    lines += _notes(status)
    return "\n".join(lines)


def _notes(status: dict[str, Any]) -> list[str]:
    """Return the warnings that the operator must not miss."""
    found = []
    if status["paused"]:
        found.append("PAUSED: no action is taken, even after a crash. To resume, run: pgha resume")
    if status["error"]:
        found.append(f"ERROR: {status['error']}")
    if status["missing_addresses"]:
        found.append("NOT LISTENING on " + ", ".join(status["missing_addresses"]))
    if etcd := status.get("etcd"):
        found.append("etcd: " + ", ".join(f"{name} {'up' if up else 'DOWN'}" for name, up in etcd["members"].items()))
        found += [f"NO FAILOVER: etcd cannot decide. {etcd['problem']}"] if etcd["problem"] else []
    elif not status["fencing"]:
        # S5: state the cost every time.
        found.append("NO FENCING: writes may block while the standby is down or after the primary loses power.")
    if status["role"] == "out":
        found.append("OUT: the data on this node is not a verified copy of the primary. Next: rebuild_standby.yml")
    return found


def why_text(answer: dict[str, Any]) -> str:
    """Return the last decision with its observation, and the recent events."""
    decision, events = answer["status"]["decision"], answer["events"]
    proof = f", proof: {decision['proof']}" if decision["proof"] else ""
    lines = [f"{decision['action']}: {decision['text']} ({decision['reason']}{proof}, for {_age(decision)})"]
    last = next((event for event in reversed(events) if event["kind"] == "decided"), None)
    if last is not None and last["seen"]:
        lines += ["", "Observation at that decision:"]
        lines += [f"  {name}: {value}" for name, value in _flat(last["seen"])]
    lines += ["", "Recent events:"]
    lines += [_event(event) for event in events[-LAST_EVENTS:]]
    return "\n".join(lines)


def _event(event: dict[str, Any]) -> str:
    when = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(event["time"]))
    prefix = f"{event['action']} ({event['reason']}): " if event["kind"] == "decided" else ""
    return f"  {when}.{int(event['time'] % 1 * 1000):03d}  {event['kind']:9} {prefix}{event['text']}"


def _flat(data: dict[str, Any], prefix: str = "") -> list[tuple[str, Any]]:
    found: list[tuple[str, Any]] = []
    for name, value in data.items():
        found += _flat(value, f"{prefix}{name}.") if isinstance(value, dict) else [(prefix + name, value)]
    return found


def _yes(value: bool) -> str:
    return "yes" if value else "no"


def _age(decision: dict[str, Any]) -> str:
    seconds = decision["for_seconds"]
    return f"{seconds:.1f} s" if seconds < 120 else f"{seconds / 60:.0f} min"

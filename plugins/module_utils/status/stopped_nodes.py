# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps PostgreSQL from running on a server that answers.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..inventory.topology import slot_name
from ..model.cluster import OUTSIDE, SERVICES, Expected, Report, Seen, banned, members, membership
from ..operations.failover import COMPLETE, DOWN, RECORD, UNSEEN, is_current
from ..postgres.model import REPLAYS
from ..stacks.advice import advice_of

GUARD = "My data may be inconsistent"
LEAVING = "pgha-leaving"


def _here(view: Mapping[str, Any]) -> list[str]:
    """Return the servers that the cluster hears."""
    return [name for name, node in members(view).items() if node.get("online")]


def _has_all(name: str, expected: Expected, view: Mapping[str, Any]) -> bool:
    """Tell whether a server has every acknowledged commit, as the cluster knows."""
    attributes = view.get("node_attributes", {}).get(name, {})
    return attributes.get(RECORD) in COMPLETE and is_current(attributes, expected.stack)


def _is_last(name: str, expected: Expected, view: Mapping[str, Any]) -> bool:
    """Tell whether no other server is there, and the cluster does not promote this one by itself."""
    return _here(view) == [name] and not _has_all(name, expected, view)


def last_resorts(expected: Expected, view: Mapping[str, Any]) -> str:
    """Return what is left where several of the servers are there, with quorum, and none of them has every commit."""
    here, attributes = _here(view), view.get("node_attributes", {})
    if expected.stack != "pacemaker" or not view.get("with_quorum") or not 1 < len(here) < len(members(view)):
        return ""
    if any(attributes.get(name, {}).get(RECORD) in COMPLETE for name in here):
        return ""
    return "; ".join(expected.last_resort(name) for name in here)


def _is_new(server: Seen, expected: Expected, view: Mapping[str, Any]) -> bool:
    """Tell whether a server was never a member. The cluster may know the name of a machine that this one replaces."""
    if server.name not in members(view):
        return True
    if expected.stack == "drbd":
        # Whether it has data, its disk alone does not tell. The file of corosync's package names one server.
        return len(server.crm.get("configured_nodes") or ()) < 2
    return server.role == "none" and expected.stack == "pacemaker"


def comes_or_goes(report: Report, server: Seen, expected: Expected, view: Mapping[str, Any]) -> bool:
    """Tell whether a server is no part of the cluster now; any other advice would be about one that should be."""
    add = expected.command + advice_of(expected.stack).add.format(name=server.name)
    if view.get("with_quorum") and view.get("node_attributes", {}).get(server.name, {}).get(LEAVING):
        report.add(
            f"the removal of {server.name} was begun and has not ended",
            f"{expected.command}remove_standby.yml -e pgha_target={server.name}, or to keep it: {add}",
        )
        return True
    if view and server.reached and not server.crm.get("cluster_running") and _is_new(server, expected, view):
        report.add(f"{server.name} is in the inventory and no member of the cluster", add)
        return True
    return False


def _silent(server: Seen, step: str, failover: str) -> tuple[str, str]:
    """Tell a server that only needs time from one that hangs."""
    if server.postgres.get("problem") == REPLAYS:
        # A rebuild would only begin that anew. Without a primary it may wait for what only that one could tell.
        return (
            f"PostgreSQL on {server.name} replays its log, and answers when it is through",
            failover and f"leave it alone; or, if its log only says any more that it waits: {failover}",
        )
    if str(server.postgres.get("problem")).endswith(("starting up", "shutting down")):
        text = f"PostgreSQL on {server.name} is about to start or to stop"
        return text, step and f"look again in half a minute; or, if it stays so: {step}"
    return f"PostgreSQL on {server.name} runs and does not answer", step


def _stopped(server: Seen, what: str, step: str, view: Mapping[str, Any], *, failed: bool) -> tuple[str, str]:
    """Tell a server that is about to start its service from one that does not."""
    text = f"{what} does not run on {server.name} ({server.role})"
    if membership(members(view).get(server.name)) in ("standby", "maintenance"):
        # Said of the server itself, and how to put it back into service, which starts it.
        return text, ""
    if server.role == "stopped" and view.get("with_quorum") and not failed:
        # Right after a boot; a rebuild would only take down what is coming up. Or its disk is full.
        why = f"look again in half a minute; or, if it stays so, PostgreSQL's log on {server.name} tells why it ends"
        return f"{text}, and nothing keeps the cluster from starting it", why
    return text, step


def unfollowing(name: str, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> str:
    """Return what to do with a standby that has nobody to follow, or cannot follow any more."""
    primaries = [server for server in servers if server.role == "primary"]
    if not primaries:
        return expected.last_resort(name) if view.get("decision") or _is_last(name, expected, view) else ""
    if expected.stack == "drbd":
        # Its disk does that, or not; said of that.
        return ""
    # What it lacks was removed on the primary: it asks for that for ever.
    slots = [slot for server in primaries for slot in server.postgres.get("slots") or ()]
    rebuild = expected.play("rebuild_standby", name)
    if any(slot["name"] == slot_name(name) and slot.get("wal_status") == "lost" for slot in slots):
        return rebuild
    return (
        f"look again in half a minute; or, if it stays so, PostgreSQL's log on {name} tells why, and {rebuild} mends it"
    )


def _failed(name: str, view: Mapping[str, Any]) -> list[str]:
    """Return why the service has failed on a server lately."""
    failures = [one for one in view.get("failures", []) if one["node"] == name]
    return [one["reason"] for one in failures if str(one.get("resource", "")).startswith(SERVICES)]


def _heir(name: str, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> str:
    """Return who is promoted by itself instead of a server, where nobody takes writes; empty when there is nobody.

    It may still be starting.
    """
    complete = COMPLETE | ({"STREAMING|ASYNC"} if expected.mode == "async" else set())
    for one in servers:
        starts = one.role == "stopped" and not _failed(one.name, view)
        comes = starts or one.role == "standby" or one.postgres.get("problem") == REPLAYS
        attributes = view.get("node_attributes", {}).get(one.name, {})
        # A record from before may say so of a server that lacks days: that one is never promoted.
        may = attributes.get(RECORD) in complete and is_current(attributes, expected.stack)
        ready = attributes.get("pgha-data") == "ready" and one.name in _here(view)
        if one.name != name and comes and may and ready:
            return one.name
    return ""


def _barred(name: str, view: Mapping[str, Any], *, last: bool, heir: str) -> str:
    """Say why the resource agent keeps a server out that it could start.

    :param last: whether it has every commit, and nobody takes writes.
    :param heir: who is about to go on instead.
    """
    if any(GUARD in reason for reason in _failed(name, view)):
        outcome = f"{heir} is about to take over"
        if not heir:
            outcome = "nobody else has all of its commits" if last else "it is kept out until its data is rebuilt"
        return f"{name} was primary and did not stop in order: {outcome}"
    if name in banned(view):
        return f"the data of {name} may go further than the primary's: it is kept out until it is rebuilt"
    return ""


def _failover(name: str, heir: str, expected: Expected, view: Mapping[str, Any]) -> str:
    """Return how a server that lacks nothing goes on, for a person who knows more than the cluster."""
    failover = expected.play("failover", name)
    if heir:
        return f"look again in half a minute; or, if {heir} does not take over: {failover}"
    # An agent that hears the other one again goes on by itself, and a failover would have that one powered off first.
    alone = view.get("decision") and _here(view) == [name]
    return expected.last_resort(name) if alone else failover


def judge_down(
    report: Report, server: Seen, expected: Expected, view: Mapping[str, Any], servers: Sequence[Seen]
) -> None:
    """Say why the service is no primary and no standby on one of the servers, and what to do about that."""
    primaries = [one for one in servers if one.role == "primary"]
    what = server.postgres.get("unit") or "PostgreSQL"
    if server.role == UNSEEN:
        # Said of its disk, and no rebuild would help.
        return
    if server.role == "none" and primaries and expected.stack != "drbd":
        # With the old disk went the place for a copy, and the password to fetch one.
        report.add(f"{server.name} has no data", f"{expected.command}deploy.yml gives it a copy of the primary's")
        return
    rebuild = expected.play("rebuild_standby", server.name)
    step = rebuild if primaries and server.role != DOWN else ""
    attributes = view.get("node_attributes", {}).get(server.name, {})
    last = not primaries and _has_all(server.name, expected, view)
    heir = _heir(server.name, servers, expected, view) if last else ""
    failover = _failover(server.name, heir, expected, view) if last else ""
    if barred := _barred(server.name, view, last=last, heir=heir):
        text, step = barred, failover or step
    elif attributes.get("pgha-held"):
        text = f"PostgreSQL does not run on {server.name}: {attributes['pgha-held']}"
        step = failover or ("" if primaries else expected.last_resort(server.name))
    elif len(members(view)) > 2 and primaries and not {"pgha-data", RECORD, LEAVING} & set(attributes):
        # A third one, where the agent has never been. A rebuild could not end: the cluster runs the service on two.
        text = f"the addition of {server.name} was begun and has not ended"
        step = expected.play("add_standby", server.name)
    elif view and attributes.get("pgha-data") != "ready":
        text = f"the data of {server.name} is not proven: it is kept out until it is rebuilt"
        # An agent starts it when a person says so: it may be the last one.
        alone = view.get("decision") or (not primaries and _is_last(server.name, expected, view))
        step = step or (expected.last_resort(server.name) if alone else failover)
    elif server.role == OUTSIDE:
        text, step = f"{what} runs on {server.name} without its disk", f"on {server.name}: systemctl stop {what}"
    elif server.role == "not answering":
        text, step = _silent(server, step, failover if expected.stack == "pacemaker" else "")
    else:
        text, step = _stopped(server, what, step, view, failed=bool(_failed(server.name, view)))
    report.add(text, step)

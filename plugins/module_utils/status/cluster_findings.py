# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What stands in a cluster's way apart from its servers: quorum, maintenance, blocked resources, leftovers.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model.cluster import Expected, Report, Seen, banned, members, membership
from ..operations.failover import is_current
from ..stacks.advice import Advice, advice_of
from .text import size

LITTLE, ENOUGH = 0.05, 10 * 2**30
"""Of a disk, and in bytes: less than both is little room. On a large disk a twentieth lasts for weeks."""


def _quorum(report: Report, expected: Expected, view: Mapping[str, Any]) -> None:
    """Without quorum a running primary goes on, but nobody mends the next fault."""
    absent = [name for name, node in members(view).items() if not node.get("online")]
    # The vote host gives its vote to the others then.
    few = 2 * len(absent) > len(members(view))
    if not view.get("with_quorum"):
        report.add(
            "the servers that answer have no quorum: the cluster starts and promotes nothing",
            f"bring back another server{'' if few else ' or the vote host'}; or, if lost for good: "
            "docs/runbooks/both_servers_lost.md",
        )
    votes = view.get("votes") or {}
    missing = votes["expected"] - votes["total"] if votes else 0
    if missing <= 0:
        return
    # Each absent server lacks its own vote. What is missing beyond that is the vote host's.
    lost = expected.vote if expected.vote and missing > len(absent) and not few else ""
    program = advice_of(expected.stack).voter
    report.add(
        f"{votes['total']} of {votes['expected']} votes are present" + (f": {lost} does not vote" if lost else ""),
        f"see that {lost} is up" + (f", and on it: {program}" if program else "") if lost else "",
    )


def _blocked(report: Report, view: Mapping[str, Any], advice: Advice) -> None:
    resting = view.get("properties", {}).get("maintenance-mode") == "true"
    window = view.get("window")
    if window:
        report.add(
            f"a switchover is under way or was broken off: the cluster watches and moves nothing until {window}",
            "look again after that",
        )
    elif resting:
        report.add("the whole cluster is in maintenance: nothing is watched or moved", advice.resume)
    paused = {name for name, node in members(view).items() if membership(node) == "maintenance"}
    for one in view.get("resources", []):
        places = one.get("nodes", ())
        where = f" on {', '.join(places)}" if places else ""
        if one.get("blocked"):
            report.add(
                f"{one['id']}{where} is blocked: the cluster cannot stop it and does nothing more with it",
                f"find out why it does not stop, then: crm resource cleanup {one['id']}",
            )
        elif not one.get("managed", True) and not resting and not window and not paused.intersection(places):
            report.add(f"{one['id']}{where} is not managed", f"crm resource manage {one['id']}")


def _leftovers(report: Report, view: Mapping[str, Any]) -> None:
    bans = banned(view).values()
    for one in view.get("constraints", []):
        if one.get("leftover") and one["id"] not in bans:
            resources = " ".join(one.get("resources", ()))
            report.add(
                f"{one['id']}, left by a move or ban command, still binds {resources}",
                f"crm resource clear {resources}",
            )


def _memory(report: Report, names: Sequence[str], expected: Expected, view: Mapping[str, Any]) -> None:
    """Name the servers that the cluster promotes not at all, as what is recorded of their data may be from before."""
    if not view.get("with_quorum"):
        return
    nodes, attributes = members(view), view.get("node_attributes", {})
    here = [name for name in names if nodes.get(name, {}).get("online")]
    for name in here:
        if is_current(attributes.get(name, {}), expected.stack):
            continue
        if 2 * len(here) > len(names):
            report.add(
                f"{name} would not be promoted: nothing vouches for what is recorded of its data",
                f"on {name}: systemctl status pgha-guard; right after a boot, look again",
            )
        else:
            report.add(
                f"{name} has not met the other servers since it came back, and they may have commits that it lacks: "
                "the cluster does not promote it",
                expected.last_resort(name),
            )


def _foreign(report: Report, servers: Sequence[Seen]) -> None:
    identifiers = {
        server.name: str(server.postgres["system_identifier"])
        for server in servers
        if server.reached and server.postgres.get("system_identifier")
    }
    if len(set(identifiers.values())) > 1:
        listing = ", ".join(f"{name}: {value}" for name, value in identifiers.items())
        report.add(f"the servers hold data of different clusters (system identifiers {listing})")


def _archive(report: Report, servers: Sequence[Seen]) -> None:
    for server in servers:
        waits = server.postgres.get("archive_waits")
        if waits:
            report.add(
                f"the archive of {server.name} takes no WAL: {waits} files wait, and more until the disk is full",
                f"on {server.name}: PostgreSQL's log says why (share not mounted, read-only or full?); mend that, and "
                "within a minute it goes on by itself",
            )


def _full(report: Report, servers: Sequence[Seen]) -> None:
    for server in servers:
        for place in server.postgres.get("room") or ():
            if place["free_bytes"] < min(place["bytes"] * LITTLE, ENOUGH):
                report.add(
                    f"the disk of {place['directory']} on {server.name} is nearly full: {size(place['free_bytes'])} of "
                    f"{size(place['bytes'])} are left, and PostgreSQL stops without room",
                    'docs/runbooks/status.md, "A disk is full", names what may go',
                )


def remembered(view: Mapping[str, Any]) -> list[str]:
    """Return the failures that the cluster has not forgotten yet: they tell what happened and are no problem alone."""
    return [
        f"{one.get('resource', '?')}: {one.get('task', '?')} on {one.get('node', '?')} at {one.get('when') or '?'}: "
        f"{one.get('reason') or one.get('status') or 'no reason given'}"
        for one in view.get("failures", [])
    ]


def _unreached(report: Report, names: Sequence[str], expected: Expected, view: Mapping[str, Any]) -> None:
    """A target that answers nobody any more looks like a cable that is cut, on every server."""
    attributes = view.get("node_attributes", {})
    # The first is the word of a failover agent, the second that of pacemaker's ping resource.
    for attribute, word, effect in (
        ("pgha-unreached", "yes", "it takes over from nobody"),
        ("connectivity", "0", "the cluster prefers another server as primary"),
    ):
        alone = [name for name in names if attributes.get(name, {}).get(attribute) == word]
        if not alone:
            continue
        report.add(
            f"none of pgha_ping_targets answers {' and '.join(alone)}: clients may not reach it either, and {effect}",
            f"see that they answer a ping from there, or name others and run {expected.command}deploy.yml",
        )


def restart_pending(servers: Sequence[Seen]) -> dict[str, list[str]]:
    """Return, by server, what is in force there only after a restart."""
    waiting = {server.name: list(server.postgres.get("restart_pending") or ()) for server in servers}
    return {name: settings for name, settings in waiting.items() if settings}


def judge_standing(report: Report, servers: Sequence[Seen], expected: Expected, view: Mapping[str, Any]) -> None:
    """Add what is wrong with the cluster as a whole."""
    _foreign(report, servers)
    _archive(report, servers)
    _full(report, servers)
    if not view:
        return
    _quorum(report, expected, view)
    _unreached(report, [server.name for server in servers], expected, view)
    _blocked(report, view, advice_of(expected.stack))
    _leftovers(report, view)
    _memory(report, [server.name for server in servers], expected, view)


def judge_held(report: Report, primary: str, expected: Expected, view: Mapping[str, Any]) -> bool:
    """Return whether writes wait because the primary cannot know whether the lost standby has taken over."""
    why = view.get("node_attributes", {}).get(primary, {}).get("pgha-held")
    if why:
        report.add(
            f"writes on {primary} wait: {why}",
            expected.last_resort(primary),
        )
    return bool(why)


def judge_waiting(report: Report, servers: Sequence[Seen], primary: str, *, strict: bool) -> bool:
    """Return whether writes wait for a standby that is not there.

    :param strict: they are to, always. Otherwise they do until the cluster gives leave to go on alone.
    """
    for server in servers:
        if server.name == primary and server.reached:
            waits = bool(server.postgres.get("synchronous_standby_names"))
            if waits and strict:
                report.add("writes wait, for pgha_replication_mode is strict: they go on when the standby is back")
            elif waits:
                report.add(f"writes on {primary} wait for a standby: until it is back, or proven to be off")
            elif strict:
                report.add(
                    "commits wait for nobody, as the mode was made strict without a standby: bring the standby back"
                )
            return waits
    return False

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with the disks of a cluster that has its data on them, apart from one that merely does not follow.

Pure; see :mod:`storage`. This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model.cluster import Expected, Report, Seen, members, membership, witness
from ..operations.deploy_owner import judge_numbers
from ..stacks import shared_disk
from ..stacks.disk_replication import bar_of, copy_of, differing, follows, part
from ..storage.drbd import split_brain

ALONE = "StandAlone"
SERVICE = ("filesystem", "write-address", "postgresql", "application")
"""What a server has to be able to start in order to take over, by the names in the cluster's configuration."""


def judge_disks(report: Report, servers: Sequence[Seen], expected: Expected) -> None:
    """Add what is wrong with the disks themselves, apart from one that merely does not follow."""
    shared_disk.judge_shared(report, servers, expected)
    _judge_barred(report, servers)
    judge_numbers(report, servers)
    replicated = [server for server in servers if server.disk and not shared_disk.is_shared(server.disk)]
    compared = split_brain.report([copy_of(server.name, server.disk) for server in replicated])
    apart = compared.relation is split_brain.Relation.SPLIT
    if apart:
        report.add(
            "SPLIT BRAIN of the disks: each server has written what the other one never had, and they stay apart. "
            + " ".join([*(compared.as_victim(one) for one in compared.copies), compared.evidence()]),
            f"choose whose writes to give up: {expected.command}drbd_resolve_split_brain.yml -e pgha_victim=<server>",
        )
    if compared.relation is split_brain.Relation.UNRELATED:
        _judge_unrelated(report, replicated)
        apart = True
    _judge_differing(report, replicated, expected)
    view = witness([server.crm for server in replicated])
    _judge_idle(report, replicated, view)
    _judge_left_bar(report, replicated, view)
    for server in replicated:
        said = part(server.disk)
        if said.get("disk") in ("Diskless", "Failed"):
            report.add(
                f"{server.name} works without its own disk ({said['disk']}): it failed, or was taken off",
                f"on {server.name}, when the disk is well again: drbdadm attach all",
            )
        if said.get("connection") == ALONE and not apart:
            problem = f"the disk of {server.name} has ended its connection and does not try again"
            report.add(problem, expected.command + _connects(replicated, server))


def _judge_unrelated(report: Report, replicated: Sequence[Seen]) -> None:
    """DRBD connects such disks on no condition, and nobody but a person knows which one is the cluster's."""
    # Which one is promoted tells nothing of that: DRBD may have called the strange disk up to date.
    names = [server.name for server in replicated]
    report.add(
        f"the disks of {' and '.join(names)} hold the data of DIFFERENT CLUSTERS, and never become the same",
        "look at what each of them holds, and keep a copy. Where it may go for good, on that server: "
        "crm node standby <server> && crm_resource --wait && drbdadm create-md pgha && crm node online <server>",
    )


def _connects(replicated: Sequence[Seen], server: Seen) -> str:
    """Return the playbook that lets a disk try again: a rebuild needs a primary whose own disk does."""
    sources = (one for one in replicated if one is not server and one.role == "primary")
    rebuilds = any(part(one.disk).get("connection") != ALONE for one in sources)
    return f"rebuild_standby.yml -e pgha_target={server.name}" if rebuilds else "deploy.yml"


def _judge_barred(report: Report, servers: Sequence[Seen]) -> None:
    """A start that failed bars a server for minutes, and nothing that runs there would show it."""
    for server in servers:
        if not server.disk or server.role == "primary":
            continue
        for failure in server.crm.get("failures", []):
            if failure["node"] == server.name and failure["task"] == "start" and failure["resource"] in SERVICE:
                why = f" ({failure['reason']})" if failure["reason"] else ""
                report.add(
                    f"{server.name} does not take over: {failure['resource']} could not be started there{why}, and the "
                    "cluster waits for some minutes before it tries that again",
                    f"when the reason is gone, on {server.name}: crm_resource --cleanup --node {server.name}",
                )


def _judge_left_bar(report: Report, replicated: Sequence[Seen], view: Mapping[str, Any]) -> None:
    """DRBD's handler takes its bar away once, when a disk has caught up, and nothing tries again when that fails."""
    barred = bar_of(view.get("constraints", []))
    if not barred or not replicated or not all(follows(server.disk) for server in replicated):
        return
    for server in replicated:
        if server.name != barred["node"]:
            report.add(
                f"{server.name} is still barred from taking over, and its disk has every commit",
                f"if the status says so again, on {server.name}: "
                f"cibadmin --delete --xpath \"//rsc_location[@id='{barred['id']}']\"",
            )


def _judge_idle(report: Report, replicated: Sequence[Seen], view: Mapping[str, Any]) -> None:
    """Name a member whose disk the cluster does not run, and so never promotes; brought up by hand it looks whole."""
    disks = [one for one in view.get("resources", []) if one["id"] == "disk"]
    if not disks or not view.get("with_quorum"):
        return
    run = {name for one in disks for name in one["nodes"]}
    for server in replicated:
        name = server.name
        if membership(members(view).get(name)) != "online" or (name in run and part(server.disk)):
            continue
        failures = [one for one in view.get("failures", []) if one["node"] == name]
        failed = [one for one in failures if one["resource"].partition(":")[0] == "disk"]
        why = f" ({failed[0]['reason'] or failed[0]['status']})" if failed else ""
        report.add(
            f"the cluster does not run the disk of {name}{why}: {name} cannot take over",
            f"when the reason is gone, on {name}: crm_resource --cleanup --node {name}"
            if failed
            else "look again in half a minute",
        )


def _judge_differing(report: Report, replicated: Sequence[Seen], expected: Expected) -> None:
    differs = differing(server.disk for server in replicated)
    if not differs:
        return
    # While the service runs nowhere, no server's blocks are the ones that count.
    taking = [one.name for one in replicated if part(one.disk).get("peer_role") == "Primary"]
    report.add(
        f"{differs // 1024} kB of the two disks differ, as a verification found; a server that takes over goes on with "
        "what its own disk has there",
        f"give the standby the primary's blocks: {expected.play('rebuild_standby', taking[0])}"
        if taking
        else "when the service runs again: look at the status, which says which server takes the other one's blocks",
    )

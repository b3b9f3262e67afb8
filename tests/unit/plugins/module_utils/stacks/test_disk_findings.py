# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings and advice for disks that have failed, diverged or cannot be used."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, on_topic
from ansible_collections.pgha.cluster.tests.support.servers.drbd import disk

EXPECTED = Expected("demo", "drbd", "sync", {}, "v1", frozenset(), False, "play ")


def seen(name: str, one: dict[str, Any]) -> Answer:
    return Answer(name, True, {}, {}, {}, (), one)


def generations(current: str, bitmap: str) -> dict[str, Any]:
    flags = ("consistent", "up_to_date", "was_primary", "was_connected", "peer_outdated", "crashed_primary")
    return {"current": current, "bitmap": bitmap, "history": ["1", "0"], **dict.fromkeys(flags, True)}


def test_a_split_brain_names_the_loss_and_the_playbook() -> None:
    own = {"n1": generations("A0", "10"), "n2": generations("B0", "10")}
    apart = [disk("Primary", connection="StandAlone", out_of_sync=8192, generations=own[name]) for name in own]
    report = on_topic(Topic.STORAGE, [seen(name, one) for name, one in zip(own, apart, strict=True)], EXPECTED)
    assert len(report.problems) == 1 and report.problems[0].startswith("SPLIT BRAIN")
    assert "n2 loses up to 8192 bytes" in report.problems[0]
    assert "play drbd_resolve_split_brain.yml" in report.steps[0]


def test_a_disk_of_another_cluster_is_not_a_split_brain() -> None:
    own = {"n1": generations("A0", "10"), "n2": generations("B0", "20") | {"history": ["C1", "D1"]}}
    roles = {"n1": "Primary", "n2": "Secondary"}
    apart = [seen(name, disk(roles[name], connection="StandAlone", generations=own[name])) for name in own]
    report = on_topic(Topic.STORAGE, apart, EXPECTED)
    assert len(report.problems) == 1 and "DIFFERENT CLUSTERS" in report.problems[0]
    assert "crm node standby <node>" in report.steps[0], "whose data is the right one, no state of the disks tells"


@pytest.mark.parametrize(
    ("times", "since"),
    [
        ((1795418000.0, 1795418060.0), "It was found 2026-11-23 07:13 UTC."),
        ((None, None), "Neither node's journal records when it was detected."),
    ],
)
def test_a_split_brain_is_reported_with_its_time_and_both_generations(
    times: tuple[float | None, ...], since: str
) -> None:
    own = {"n1": generations("A0", "10"), "n2": generations("B0", "10")}
    apart = [
        seen(name, disk("Primary", connection="StandAlone", generations=own[name]) | {"split_brain_seen": when})
        for name, when in zip(own, times, strict=True)
    ]
    report = on_topic(Topic.STORAGE, apart, EXPECTED)
    assert since in report.problems[0]
    assert "n1 00000000000000A0:0000000000000010, n2 00000000000000B0:0000000000000010" in report.problems[0]


@pytest.mark.parametrize(
    ("one", "problem"),
    [
        (disk("Primary", disk="Diskless"), "n1 runs without its backing device (Diskless)"),
        (disk("Secondary", connection="StandAlone"), "is StandAlone"),
    ],
)
def test_a_faulty_disk_is_reported(one: dict[str, Any], problem: str) -> None:
    report = on_topic(Topic.STORAGE, [seen("n1", one)], EXPECTED)
    assert len(report.problems) == 1 and problem in report.problems[0]


@pytest.mark.parametrize(
    ("primary", "alone", "playbook"),
    [
        ("n1", {"n2"}, "rebuild_standby.yml -e pgha_target=n2"),
        # A rebuild does not reconnect the primary's disk, and the peer's waits for that.
        ("n1", {"n1"}, "deploy.yml"),
        ("n1", {"n1", "n2"}, "deploy.yml"),
        # Without a primary nothing is rebuilt.
        ("", {"n2"}, "deploy.yml"),
    ],
)
def test_a_standalone_disk_gets_the_playbook_that_can_reconnect_it(
    primary: str, alone: set[str], playbook: str
) -> None:
    servers = [
        Answer(
            name,
            True,
            {"role": "primary" if name == primary else "none"},
            {},
            {},
            (),
            disk("Secondary", connection="StandAlone" if name in alone else "Connecting"),
        )
        for name in ("n1", "n2")
    ]
    report = on_topic(Topic.STORAGE, servers, EXPECTED)
    assert len(report.problems) == len(alone)
    assert report.steps == [f"play {playbook}"]


@pytest.mark.parametrize(
    ("role", "changed", "told"),
    [
        ("none", {}, True),
        ("none", {"node": "n2"}, False),
        ("none", {"resource": "fence-n2"}, False),
        # It is running now.
        ("primary", {}, False),
    ],
)
def test_a_failed_start_blocks_a_takeover(role: str, changed: dict[str, str], *, told: bool) -> None:
    failure = {"resource": "postgresql", "task": "start", "node": "n1", "reason": "Can't start PostgreSQL."}
    crm = {"failures": [failure | changed]}
    report = on_topic(Topic.STORAGE, [Answer("n1", True, {"role": role}, crm, {}, (), disk("Secondary"))], EXPECTED)
    assert bool(report.problems) is told
    if told:
        assert "postgresql could not be started there (Can't start PostgreSQL.)" in report.problems[0]
        assert "crm_resource --cleanup --node n1" in report.steps[0]


NODES = [{"name": name, "online": True} for name in ("n1", "n2")]
BANNED = {"resource": "disk:1", "task": "start", "node": "n2", "status": "not installed", "reason": ""}


@pytest.mark.parametrize(
    ("changed", "own", "told", "step"),
    [
        ({}, disk("Secondary"), "", ""),
        # Brought up by hand: it looks healthy, and nothing else shows that it is never promoted.
        (
            {"runs": ["n1"], "failures": [BANNED]},
            disk("Secondary"),
            "(not installed)",
            "--cleanup --node n2",
        ),
        ({"runs": ["n1"]}, {"resource": None}, "has not started DRBD on n2", "check again"),
        ({"nodes": [NODES[0], NODES[1] | {"standby": True}], "runs": ["n1"]}, {"resource": None}, "", ""),
        ({"with_quorum": False, "runs": []}, {"resource": None}, "", ""),
    ],
)
def test_a_member_on_which_drbd_is_not_started_is_reported(
    changed: dict[str, Any], own: dict[str, Any], told: str, step: str
) -> None:
    runs = changed.pop("runs", ["n1", "n2"])
    disks = [{"id": "disk", "nodes": [name]} for name in runs] + [{"id": "disk", "nodes": []}]
    crm = {"cluster_running": True, "with_quorum": True, "nodes": NODES, "resources": disks} | changed
    servers = {"n1": disk("Primary"), "n2": own}
    report = on_topic(
        Topic.STORAGE, [Answer(name, True, {}, crm, {}, (), one) for name, one in servers.items()], EXPECTED
    )
    assert len(report.problems) == bool(told)
    assert told in "".join(report.problems) and step in "".join(report.steps)


@pytest.mark.parametrize(
    ("changed", "told"),
    [
        ({}, True),
        # DRBD removes the constraint itself after the resync.
        ({"disk": "Inconsistent"}, False),
        ({"connection": "Connecting"}, False),
    ],
)
def test_a_leftover_fencing_constraint_is_reported(changed: dict[str, Any], *, told: bool) -> None:
    """The node would never be promoted, and everything else looks healthy."""
    left = {"id": "drbd-fence-by-handler-pgha-disk-clone", "resources": ["disk-clone"], "node": "n1"}
    crm = {"cluster_running": True, "with_quorum": True, "nodes": NODES, "constraints": [left]}
    disks = {"n1": disk("Primary"), "n2": disk("Secondary", **changed)}
    report = on_topic(
        Topic.STORAGE, [Answer(name, True, {}, crm, {}, (), one) for name, one in disks.items()], EXPECTED
    )
    assert (
        report.problems
        == ["n2 is still banned by DRBD's fencing constraint, although its disk has every commit"] * told
    )
    assert all(f"[@id='{left['id']}']" in step for step in report.steps)

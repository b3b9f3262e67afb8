# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A DRBD pair, described as a primary and a standby."""

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import discovered_of
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.operations.failover import failover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.operations.rebuild_standby import chosen
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import switchover_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_replication import with_disk_roles
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disks import read_disk
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import (
    Answer,
    Expected,
    discover,
    on_topic,
    status,
)
from ansible_collections.pgha.cluster.tests.support.servers.drbd import MEMBER, disk
from hypothesis import given
from hypothesis import strategies as st

DISK_STATES = ["UpToDate", "Consistent", "Inconsistent", "Outdated", "Diskless", "Failed", "DUnknown", "Negotiating"]
CONNECTIONS = ["Connected", "Connecting", "StandAlone", "Unconnected", "Timeout"]

DOWN = {"resource": None, "generations": None, "split_brain_seen": None}
NONE = {"role": "none"}


def pair(active: dict[str, Any] | None = None, passive: dict[str, Any] | None = None) -> list[dict[str, Any]]:
    common = MEMBER | {"member": "online"}
    primary = {"role": "primary", "timeline": 1, "system_identifier": "7", "lsn": "0/3000000"}
    return [
        {"name": "n1", "postgres": primary, "disk": active or disk("Primary"), **common},
        {"name": "n2", "postgres": NONE, "disk": passive or disk("Secondary"), **common},
    ]


def verdict(found: list[dict[str, Any]]) -> tuple[Value, set[str]]:
    made = switchover_verdict(discover(found, "sync"), "n2", ())
    return made.value, {reason.code for reason in made.reasons}


@pytest.mark.parametrize("accepted", ["", "n2"])
@pytest.mark.parametrize(
    ("passive", "code"),
    [
        # Before accepting a loss, the operator must be told what the disk holds.
        (DOWN, {"disk_down": Value.UNKNOWN}),
        (disk("Secondary", connection="Connecting"), {"has_every_commit": Value.SAFE}),
        (
            disk("Secondary", connection="Connecting", disk="Consistent"),
            {"may_lose_commits": Value.UNSAFE, "loss_accepted": Value.SAFE},
        ),
    ],
)
def test_a_failover_waits_for_the_disk_and_checks_its_state(
    passive: dict[str, Any], code: dict[str, Value], accepted: str
) -> None:
    found = pair(passive=passive)
    found[0] |= {"postgres": {}, "disk": {}, "member": "offline"}
    servers = discover(found)
    made = failover_verdict(servers, "n2", accepted)
    said = {reason.code for reason in made.reasons} & code.keys()
    assert said == {list(code)[-1 if accepted else 0]}
    assert made.value is code[said.pop()]


APART = disk("Secondary", connection="Connecting", peer_disk="DUnknown")
HANGS = {"postgres": {"role": "not answering"}, "disk": disk("Primary")}


@pytest.mark.parametrize(
    ("holder", "active", "passive", "value", "said"),
    [
        # DRBD leaves the disk UpToDate when the link breaks, while the peer bans it and continues for hours.
        ("n1", {}, APART, Value.UNSAFE, "its data is recorded as older than that of n1"),
        ("n2", {}, APART, Value.SAFE, "n2 has every acknowledged commit"),
        ("", {}, APART, Value.SAFE, "n2 has every acknowledged commit"),
        # A leftover constraint: connected disks know whose data is newer.
        ("n1", {}, disk("Secondary"), Value.SAFE, "n2 has every acknowledged commit"),
        ("", HANGS, disk("Secondary"), Value.UNKNOWN, "PostgreSQL on n1 is running but does not report its role"),
    ],
)
def test_a_failover_considers_the_disks_and_the_fencing_constraint(
    holder: str, active: dict[str, Any], passive: dict[str, Any], value: Value, said: str
) -> None:
    barred = {"id": "drbd-fence-by-handler-pgha-disk-clone", "resources": ("disk-clone",), "node": holder}
    nodes = [{"name": "n1", "online": bool(active)}, {"name": "n2", "online": True}]
    crm = {"cluster_running": True, "with_quorum": True, "nodes": nodes, "constraints": [barred] if holder else []}
    found = {"n1": active, "n2": {"postgres": NONE, "disk": passive, "crm": crm}}
    hostvars = {name: {"stack_drbd_discovered": one} for name, one in found.items()}
    servers = discover(discovered_of(hostvars, list(found), "drbd"))
    made = failover_verdict(servers, "n2", "")
    assert made.value is value
    assert said in " ".join(reason.message for reason in made.reasons)


def test_entries_without_disks_are_unchanged() -> None:
    found = [{"name": "n1", "postgres": {"role": "none"}, "disk": {}}, {"name": "n2", "postgres": {}}]
    assert with_disk_roles(found) == found


SYNCING = disk("Primary", replication="SyncSource", peer_disk="Inconsistent", out_of_sync=4096)
TARGET = disk("Secondary", replication="SyncTarget", disk="Inconsistent", out_of_sync=4096)


@pytest.mark.parametrize(
    ("active", "passive"),
    [
        (SYNCING, TARGET),
        (disk("Primary", connection="Connecting", peer_disk="Outdated"), disk("Secondary", connection="StandAlone")),
        # The two reports disagree, so the state is not known yet.
        (disk("Primary", peer_disk="Outdated"), None),
        (None, disk("Secondary", disk="Consistent")),
        (None, disk("Secondary", disk="Diskless")),
    ],
)
def test_a_disk_that_lacks_commits_may_not_take_over(
    active: dict[str, Any] | None, passive: dict[str, Any] | None
) -> None:
    assert verdict(pair(active, passive)) == (Value.UNSAFE, {"not_streaming"})


def test_a_node_whose_disk_is_down_is_not_a_standby() -> None:
    value, codes = verdict(pair(None, DOWN))
    assert (value, codes) == (Value.UNKNOWN, {"not_a_standby"})


def test_a_rebuild_chooses_the_disk_that_is_not_replicating() -> None:
    assert chosen(discover(pair()), "") == []
    apart = pair(disk("Primary", connection="StandAlone"), disk("Secondary", connection="StandAlone"))
    assert chosen(discover(apart), "") == ["n2"]


@given(st.sampled_from(CONNECTIONS), st.sampled_from(DISK_STATES), st.sampled_from(DISK_STATES), st.booleans())
def test_nothing_but_two_up_to_date_disks_is_redundant(connection: str, own: str, peer: str, passive_too: bool) -> None:
    one = disk("Primary", connection=connection, disk=own, peer_disk=peer)
    other = disk("Secondary", connection=connection, disk=peer, peer_disk=own) if passive_too else disk("Secondary")
    value, _codes = verdict(pair(one, other))
    if value is Value.SAFE:
        assert (own, peer) == ("UpToDate", "UpToDate")
        assert connection == "Connected"


def test_only_an_up_to_date_disk_is_complete() -> None:
    assert [state for state in DISK_STATES if read_disk("n1", disk("Secondary", disk=state)).has_all_commits()] == [
        "UpToDate"
    ]
    cluster = discover(pair(None, disk("Secondary", disk="Consistent")))
    assert [node.disk_status for node in cluster.nodes] == ["LATEST", ""]


EXPECTED = Expected("demo", "drbd", "sync", {}, "v1", frozenset(), False, "play ")


def line_of(server: Answer) -> str:
    return "".join(status([server], EXPECTED)["disks"])


def suspended(servers: list[Answer]) -> bool:
    return status(servers, EXPECTED)["state"] == "waiting"


def seen(name: str, one: dict[str, Any]) -> Answer:
    return Answer(name, True, {}, {}, {}, (), one)


@pytest.mark.parametrize("knows", ["both", "primary", "standby"])
def test_disks_that_failed_verification_block_a_switchover(knows: str) -> None:
    primary = disk("Primary", peer_role="Secondary", out_of_sync=65536 if knows != "standby" else 0)
    standby = disk("Secondary", peer_role="Primary", out_of_sync=65536 if knows != "primary" else 0)
    told = with_disk_roles(pair(primary, standby))
    assert verdict(pair(primary, standby)) == (Value.UNSAFE, {"disks_differ"})
    assert told[0]["postgres"]["replicas"][0]["sync_state"] == "differs"
    # It still receives every write.
    assert told[1]["postgres"]["streaming"] is True
    assert chosen(discover(told), "") == ["n2"]
    report = on_topic(Topic.STORAGE, [seen("n1", primary), seen("n2", standby)], EXPECTED)
    assert len(report.problems) == 1 and report.problems[0].startswith("64 kB of the two disks differ")
    assert "play rebuild_standby.yml -e pgha_target=n2" in report.steps[0]


def test_no_node_is_named_for_a_resync_while_the_service_is_down() -> None:
    disks = [disk("Secondary", peer_role="Secondary", out_of_sync=4096) for _name in ("n1", "n2")]
    report = on_topic(Topic.STORAGE, [seen("n1", disks[0]), seen("n2", disks[1])], EXPECTED)
    assert len(report.problems) == 1
    assert "pgha_target" not in report.steps[0]


@pytest.mark.parametrize("replication", ["SyncTarget", "PausedSyncT"])
def test_the_next_step_during_a_resync_is_to_wait(replication: str) -> None:
    progress = {"kind": "resync", "direction": "target"}
    target = disk("Secondary", replication=replication, disk="Inconsistent", out_of_sync=4096, progress=progress)
    servers = [
        replace(seen(one["name"], one["disk"]), postgres=one["postgres"])
        for one in with_disk_roles(pair(SYNCING, target))
    ]
    assert on_topic(Topic.REPLICATION, servers, EXPECTED).steps == ["wait until the disk of n2 has resynced"]


def test_healthy_disks_give_no_finding() -> None:
    report = on_topic(
        Topic.STORAGE, [seen("n1", disk("Primary")), seen("n2", disk("Secondary")), seen("n3", {})], EXPECTED
    )
    assert report.problems == []


def test_the_disk_line_shows_state_and_progress() -> None:
    progress = {"kind": "resync", "direction": "target", "percent": 43.2, "seconds_left": 12}
    one = disk("Secondary", disk="Inconsistent", progress=progress)
    compared = {"at": 1795418000.0, "seconds": 41, "bytes_out_of_sync": 0}
    whole = "disk of n1: Primary, UpToDate, Connected, "
    assert line_of(seen("n1", disk("Primary"))) == f"{whole}never verified"
    assert line_of(seen("n1", disk("Primary") | {"verified": compared})) == f"{whole}verified 2026-11-23 07:13 UTC"
    found = disk("Primary") | {"verified": compared | {"bytes_out_of_sync": 65536}}
    assert line_of(seen("n1", found)).endswith("UTC and 64 kB differed")
    assert line_of(seen("n2", one)) == "disk of n2: Secondary, Inconsistent, Connected, resync 43 %, 12 s left"
    assert "Connected, 8 kB out of sync, " in line_of(seen("n1", disk("Primary", out_of_sync=8192)))
    assert "I/O SUSPENDED" in line_of(seen("n1", disk("Primary", suspended=True)))
    assert line_of(seen("n2", DOWN)) == "disk of n2: down"
    assert line_of(seen("n1", {})) == ""


def test_suspended_io_counts_as_blocked_writes() -> None:
    """The peer may have taken over, so a write might be lost."""
    held = seen("n1", disk("Primary", suspended=True))
    assert suspended([replace(held, postgres={"role": "primary"}), seen("n2", {})])
    assert not suspended([replace(seen("n1", disk("Primary")), postgres={"role": "primary"})])

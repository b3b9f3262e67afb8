# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decision tables: when a node may be promoted, discard its data, or skip the initial sync."""

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.model import Disk, Generations, Resource, Role
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.parse import parse_generations, parse_proc
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.plan import (
    BackingDevice,
    Sync,
    discard,
    first_sync,
    fit,
    promotion,
)
from hypothesis import given
from hypothesis import strategies as st

_OLD = Path(__file__).parents[5] / "fixtures" / "drbd" / "8.4.11"


def _state(name: str) -> Resource | None:
    return parse_proc((_OLD / f"{name}.txt").read_text(), 0)


def _generations(name: str) -> Generations:
    return parse_generations((_OLD / f"{name}.gi").read_text())


@pytest.mark.parametrize(
    ("state", "value", "code"),
    [
        ("connected-n1", Value.SAFE, "peer_secondary"),
        ("primary-n1", Value.SAFE, "peer_secondary"),
        ("primary-n2", Value.UNSAFE, "peer_primary"),
        ("ahead-n1", Value.SAFE, "peer_outdated"),
        ("ahead-n2", Value.UNSAFE, "disk_outdated"),
        ("syncing-n1", Value.SAFE, "peer_secondary"),
        ("syncing-n2", Value.UNSAFE, "disk_inconsistent"),
        ("inconsistent-n2", Value.UNSAFE, "disk_inconsistent"),
        ("diskless-n2", Value.UNSAFE, "disk_diskless"),
        ("fresh-n1", Value.UNSAFE, "disk_inconsistent"),
        ("wfconnection-n1", Value.UNSAFE, "peer_unknown"),
        ("wfconnection-n2", Value.UNKNOWN, "not_up"),
    ],
)
def test_promotion_in_real_states(state: str, value: Value, code: str) -> None:
    verdict = promotion(_state(state))
    assert verdict.value is value
    assert code in {reason.code for reason in verdict.reasons}


_RESOURCES = st.builds(
    Resource,
    minor=st.just(0),
    connection=st.sampled_from(["Connected", "Connecting", "StandAlone", "New"]),
    replication=st.sampled_from(["Off", "Established", "SyncTarget", "SyncSource", "WFBitMapT", "New"]),
    role=st.sampled_from(Role),
    peer_role=st.sampled_from(Role),
    disk=st.sampled_from(Disk),
    peer_disk=st.sampled_from(Disk),
    out_of_sync=st.none(),
    progress=st.none(),
    suspended=st.booleans(),
)


@given(_RESOURCES)
def test_promotion_is_never_safe_without_the_latest_data_and_a_peer_that_does_not_write(one: Resource) -> None:
    if promotion(one).value is Value.SAFE:
        assert one.disk is Disk.UP_TO_DATE
        assert one.peer_role is not Role.PRIMARY
        assert one.connected or one.peer_disk in (Disk.OUTDATED, Disk.INCONSISTENT)
        assert not one.suspended


@pytest.mark.parametrize("disk", [Disk.CONSISTENT, Disk.UNKNOWN, Disk.ATTACHING])
def test_an_unknown_state_gives_an_unknown_verdict(disk: Disk) -> None:
    one = _state("connected-n1")
    assert one is not None
    assert promotion(replace(one, disk=disk)).value is Value.UNKNOWN
    assert promotion(replace(one, suspended=True)).value is Value.UNKNOWN


def test_only_a_secondary_may_discard_its_data() -> None:
    assert discard(_state("split_brain-n2")).value is Value.SAFE
    assert discard(_state("split_brain-n1")).value is Value.UNSAFE
    assert discard(_state("fresh-n1")).value is Value.UNSAFE
    assert discard(None).value is Value.UNKNOWN


def _pair(first: str, second: str, blank: tuple[bool, bool] = (True, True)) -> list[BackingDevice]:
    named = zip(("n1", "n2"), (first, second), blank, strict=True)
    return [BackingDevice(name, 100, zero, _generations(one) if one else None) for name, one, zero in named]


@pytest.mark.parametrize(
    ("servers", "action"),
    [
        (_pair("fresh-n1", "fresh-n2"), Sync.SKIP),
        (_pair("fresh-n1", "fresh-n2", (True, False)), Sync.FULL),
        (_pair("fresh-n1", "fresh-n2", (False, False)), Sync.FULL),
        (_pair("connected-n1", "fresh-n2"), Sync.NONE),
        (_pair("connected-n1", "connected-n2"), Sync.NONE),
        (_pair("fresh-n1", ""), Sync.NONE),
        (_pair("fresh-n1", "fresh-n2")[:1], Sync.NONE),
    ],
)
def test_the_initial_sync_is_skipped_only_if_both_disks_are_blank(servers: list[BackingDevice], action: Sync) -> None:
    decided = first_sync(servers, "n1")
    assert decided.action is action
    assert decided.primary == ("n1" if action is Sync.FULL else "")
    assert first_sync(servers[::-1], "n1") == decided


def test_devices_of_two_sizes_do_not_fit() -> None:
    pair = _pair("fresh-n1", "fresh-n2")
    assert fit(pair).value is Value.SAFE
    assert fit([pair[0], replace(pair[1], size=101)]).value is Value.UNSAFE
    assert fit([pair[0], replace(pair[1], size=0)]).value is Value.UNKNOWN


def test_two_new_disks_are_refused_where_the_cluster_has_data() -> None:
    """Neither would ever be promoted, and the deploy would wait for that."""
    pair = _pair("fresh-n1", "fresh-n2")
    verdict = fit(pair, has_data=True)
    assert (verdict.value, [reason.code for reason in verdict.reasons]) == (Value.UNSAFE, ["no_data"])
    assert fit(_pair("primary-n1", "fresh-n2"), has_data=True).value is Value.SAFE
    assert fit([pair[0], replace(pair[1], generations=None)], has_data=True).value is Value.SAFE


@pytest.mark.parametrize(
    ("room", "size", "value", "code"),
    [
        # A new disk must be large enough for its peer's data, and may be larger: that is how a cluster's disks grow.
        (100, 100, Value.SAFE, "data_fits"),
        (101, 200, Value.SAFE, "data_fits"),
        (99, 100, Value.UNSAFE, "too_small"),
        # If the device uses only part of a larger disk, only that part is required.
        (100, 99, Value.SAFE, "data_fits"),
        # DRBD itself refuses to connect a disk that is too small, so an unknown size loses nothing.
        (None, 99, Value.SAFE, "data_fits"),
    ],
)
def test_a_new_disk_must_be_large_enough_for_the_data(room: int | None, size: int, value: Value, code: str) -> None:
    used, fresh = _pair("primary-n1", "fresh-n2")
    pair = [replace(used, room=100), replace(fresh, size=size, room=room)]
    for servers in (pair, pair[::-1]):
        verdict = fit(servers)
        assert (verdict.value, [reason.code for reason in verdict.reasons]) == (value, [code])


def test_two_used_disks_may_differ_in_size() -> None:
    one, other = _pair("connected-n1", "connected-n2")
    assert fit([replace(one, room=100), replace(other, size=200, room=100)]).value is Value.SAFE


def test_a_disk_from_another_cluster_is_refused() -> None:
    """DRBD does not connect them, and the old one may come up UpToDate and be promoted when its peer dies."""
    own, known = _pair("ahead-n1", "ahead-n2")
    assert known.generations is not None
    strange = replace(known.generations, current=0xC1, bitmap=4, history=(4, 0))
    elsewhere = replace(known, generations=strange)
    assert fit([own, known]).value is Value.SAFE
    for servers in ([own, elsewhere], [elsewhere, own]):
        verdict = fit(servers)
        assert verdict.value is Value.UNSAFE
        assert "drbdadm create-md" in " ".join(reason.message for reason in verdict.reasons)
    # All disks start with the same UUID.
    assert not strange.related(replace(strange, current=0xD1))

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which steps lead to a state, and which are refused."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.change import (
    STATES,
    ResourceState,
    reached,
    steps,
)
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.model import Disk, Progress, Role
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.parse import parse_generations, parse_proc

_OLD = Path(__file__).parents[5] / "fixtures" / "drbd" / "8.4.11"


def _now(state: str, *adjustments: str) -> ResourceState:
    resource = parse_proc((_OLD / f"{state}.txt").read_text(), 0)
    generations = (_OLD / f"{state}.gi").read_text()
    return ResourceState(resource, parse_generations(generations) if resource else None, adjustments)


_DOWN = "wfconnection-n2"


@pytest.mark.parametrize(
    ("wanted", "state", "expected"),
    [
        ("up", _DOWN, ("up",)),
        ("up", "connected-n1", ()),
        ("adjusted", _DOWN, ()),
        ("connected", "connected-n1", ()),
        ("connected", "wfconnection-n1", ()),
        ("connected", "split_brain-n1", ("disconnect", "connect")),
        ("primary", "connected-n1", ("primary",)),
        ("primary", "primary-n1", ()),
        ("first_sync_skipped", "fresh-n1", ("skip_first_sync",)),
        ("first_sync_skipped", "connected-n1", ()),
        ("first_sync_started", "fresh-n1", ("force_primary", "secondary")),
        ("first_sync_started", "syncing-n1", ()),
        ("synchronized", "syncing-n1", ()),
        ("discarding", "split_brain-n2", ("keep_copy", "disconnect", "discard")),
        ("discarding", "resolved-n2", ()),
        ("invalidated", "resolved-n2", ("invalidate",)),
        ("invalidated", "syncing-n2", ()),
        ("repaired", "differs-n2", ("disconnect", "connect")),
        ("repaired", "primary-n2", ()),
        ("repaired", "primary-n1", ()),
        # An outdated disk resyncs automatically.
        ("repaired", "syncing-n2", ()),
        ("repaired", "ahead-n2", ()),
    ],
)
def test_each_state_and_its_steps(wanted: str, state: str, expected: tuple[str, ...]) -> None:
    assert wanted in STATES
    assert steps(wanted, _now(state)) == expected


def test_a_changed_file_is_applied_if_the_device_is_up() -> None:
    assert steps("adjusted", _now("connected-n1", "drbdsetup-84 disk-options 0")) == ("adjust",)
    assert steps("up", _now("connected-n1", "drbdsetup-84 disk-options 0")) == ("adjust",)


# What drbdadm 9.22 would do where the file has another disk, or another name for the same one.
OTHER_DISK = (
    "/lib/drbd/drbdsetup-84 detach 0",
    "drbdmeta 0 v08 /dev/vdc internal apply-al",
    "drbdsetup-84 attach 0 /dev/vdc",
)


@pytest.mark.parametrize("state", ["adjusted", "up"])
def test_an_adjustment_that_would_detach_the_disk_is_refused(state: str) -> None:
    with pytest.raises(PghaError, match="would detach its backing disk"):
        steps(state, _now("connected-n1", *OTHER_DISK))
    # A diskless device may attach one.
    assert steps(state, _now("diskless-n2", *OTHER_DISK[1:])) == ("adjust",)


@pytest.mark.parametrize(
    ("wanted", "state", "message"),
    [
        ("primary", "syncing-n2", "Inconsistent"),
        ("primary", "primary-n2", "the peer is Primary"),
        ("primary", _DOWN, "not up"),
        ("first_sync_skipped", "syncing-n2", "not both fresh"),
        ("first_sync_started", "inconsistent-n2", "not both fresh"),
        ("discarding", "split_brain-n1", "its data is in use"),
        ("invalidated", "primary-n1", "its data is in use"),
        ("invalidated", "split_brain-n2", "refused"),
        # The Primary's blocks are authoritative.
        ("repaired", "differs-n1", "cannot be resynced now: this node is Primary"),
        ("repaired", _DOWN, "not up"),
        # There is no source or target for a resync, so waiting is pointless.
        ("synchronized", "diskless-n2", "this node's disk is Diskless"),
        ("synchronized", "diskless-n1", "the peer's disk is Diskless"),
        ("invalidated", "diskless-n2", "this node's disk is Diskless"),
    ],
)
def test_what_would_lose_data_is_refused(wanted: str, state: str, message: str) -> None:
    with pytest.raises(PghaError, match=message):
        steps(wanted, _now(state))


@pytest.mark.parametrize(
    ("wanted", "state", "there"),
    [
        ("up", _DOWN, False),
        ("up", "wfconnection-n1", True),
        ("up", "diskless-n2", False),
        ("connected", "wfconnection-n1", False),
        ("connected", "fresh-n1", True),
        ("primary", "primary-n1", True),
        ("synchronized", "syncing-n1", False),
        ("synchronized", "resolved-n2", True),
        ("synchronized", "verify-n1", True),
        ("repaired", "differs-n2", False),
        ("repaired", "standalone-secondary-n2", False),
        ("repaired", "syncing-n2", True),
        ("repaired", "primary-n2", True),
        ("first_sync_skipped", "connected-n1", True),
        ("first_sync_started", "fresh-n1", False),
        ("discarding", "split_brain-n2", False),
        ("discarding", "wfconnection-n1", True),
        ("invalidated", "diskless-n2", False),
    ],
)
def test_when_a_state_is_reached(wanted: str, state: str, there: bool) -> None:
    assert reached(wanted, _now(state).resource) is there


def test_waiting_ends_when_a_disk_fails() -> None:
    resource = _now("syncing-n2").resource
    assert resource is not None
    with pytest.raises(PghaError, match="this node's disk is Failed") as caught:
        reached("synchronized", replace(resource, disk=Disk.FAILED))
    assert "drbdadm attach" in str(caught.value.next_step)


@pytest.mark.parametrize(
    "changed",
    [
        # Two nodes that stayed Secondary do not resync when they reconnect.
        {"peer_role": Role.SECONDARY},
        {"peer_role": Role.UNKNOWN},
        # It would interrupt a verification.
        {"progress": Progress("verify", "target", 10.0, 5)},
    ],
)
def test_repair_is_refused_without_a_primary_peer_or_during_a_verification(changed: dict[str, Any]) -> None:
    resource = _now("differs-n2").resource
    assert resource is not None
    with pytest.raises(PghaError, match="cannot be resynced now"):
        steps("repaired", ResourceState(replace(resource, **changed), None))


def _alone(disk: Disk, **changed: Any) -> ResourceState:
    now = _now("wfconnection-n1")
    assert now.resource is not None
    return replace(now, resource=replace(now.resource, disk=disk, peer_role=Role.UNKNOWN, **changed))


def test_a_disconnected_disk_can_be_forced_to_up_to_date() -> None:
    assert "vouched" in STATES
    assert steps("vouched", _alone(Disk.CONSISTENT)) == ("force_primary", "secondary")
    assert steps("vouched", _alone(Disk.OUTDATED)) == ("force_primary", "secondary")
    assert steps("vouched", _alone(Disk.UP_TO_DATE)) == ()


@pytest.mark.parametrize(
    "now",
    [
        # It was never consistent, or is missing.
        _alone(Disk.INCONSISTENT),
        _alone(Disk.DISKLESS),
        _alone(Disk.CONSISTENT, connection="Connected"),
    ],
)
def test_an_inconsistent_or_connected_disk_cannot_be_forced(now: ResourceState) -> None:
    with pytest.raises(PghaError, match="cannot be forced to UpToDate"):
        steps("vouched", now)


def test_vouched_is_reached_when_the_disk_is_up_to_date() -> None:
    assert not reached("vouched", _alone(Disk.CONSISTENT).resource)
    assert reached("vouched", _alone(Disk.UP_TO_DATE).resource)

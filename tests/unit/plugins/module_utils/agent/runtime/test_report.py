# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's status: the write VIP, the lag and redundancy."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Observation,
    PeerState,
    Postgres,
    Role,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.state import holds_write_vip, may_hold_write_vip
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import report
from ansible_collections.pgha.cluster.tests.support.fakes.agents import SECRET, settings

PRIMARY = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=StateRecord(3, Role.PRIMARY, "b", sync_required=True),
    postgres=Postgres.PRIMARY,
    streaming=True,
    received=1500,
    peer_state=PeerState(3, Role.STANDBY, Postgres.STANDBY, eligible=True, received=1000),
    takeover_granted=True,
)
STANDBY = Observation(
    strict=False,
    fencing=True,
    boot="b",
    record=StateRecord(3, Role.STANDBY, "b", eligible=True),
    postgres=Postgres.STANDBY,
    streaming=True,
    received=1000,
    peer_state=PeerState(3, Role.PRIMARY, Postgres.PRIMARY, grants_takeover=True, received=1500),
)


@pytest.mark.parametrize(
    ("record", "postgres", "may"),
    [
        (StateRecord(3, Role.PRIMARY), Postgres.PRIMARY, True),
        (StateRecord(3, Role.PRIMARY, offered=True), Postgres.PRIMARY, False),
        (StateRecord(3, Role.PRIMARY, yielded=True), Postgres.PRIMARY, False),
        (StateRecord(3, Role.PRIMARY), Postgres.STARTING, False),
        (StateRecord(3, Role.PRIMARY), Postgres.UNKNOWN, False),
        (StateRecord(3, Role.STANDBY), Postgres.PRIMARY, False),
        (StateRecord(3, Role.OUT), Postgres.PRIMARY, False),
        (StateRecord(3, Role.STANDBY), Postgres.STANDBY, False),
    ],
)
def test_the_write_vip_belongs_to_a_primary_that_is_not_handing_over(
    record: StateRecord, postgres: Postgres, may: bool
) -> None:
    assert may_hold_write_vip(record, postgres) is may


def test_the_lag_is_the_same_seen_from_both_sides() -> None:
    assert report.lag_bytes(PRIMARY) == 500
    assert report.lag_bytes(STANDBY) == 500
    # The standby's heartbeat is slightly newer than the primary's poll.
    assert report.lag_bytes(replace(PRIMARY, received=900)) == 0


@pytest.mark.parametrize(
    "o",
    [
        replace(PRIMARY, peer_state=None),
        replace(PRIMARY, silent_for=5.0),
        replace(PRIMARY, received=0),
        replace(PRIMARY, peer_state=PeerState(3, Role.OUT, Postgres.STOPPED, received=1000)),
    ],
)
def test_the_lag_is_unknown(o: Observation) -> None:
    assert report.lag_bytes(o) is None


def test_both_nodes_report_redundancy() -> None:
    assert report.takeover_agreed(PRIMARY)
    assert report.takeover_agreed(STANDBY)


@pytest.mark.parametrize(
    "o",
    [
        replace(PRIMARY, takeover_granted=False),
        replace(PRIMARY, streaming=False),
        replace(PRIMARY, silent_for=5.0),
        replace(
            PRIMARY, peer_state=replace(PRIMARY.peer_state or PeerState(0, Role.OUT, Postgres.STOPPED), eligible=False)
        ),
        replace(PRIMARY, peer_state=replace(PRIMARY.peer_state or PeerState(0, Role.OUT, Postgres.STOPPED), term=2)),
        replace(
            PRIMARY, peer_state=replace(PRIMARY.peer_state or PeerState(0, Role.OUT, Postgres.STOPPED), paused=True)
        ),
        replace(
            PRIMARY,
            peer_state=replace(PRIMARY.peer_state or PeerState(0, Role.OUT, Postgres.STOPPED), clients_reachable=False),
        ),
        replace(STANDBY, paused=True),
        replace(STANDBY, boot="another"),
        replace(STANDBY, streaming=False),
        replace(STANDBY, record=StateRecord(3, Role.STANDBY, "b")),
        replace(STANDBY, peer_state=None),
        # It would not take over, because the primary does not report strict mode yet.
        replace(STANDBY, fencing=False, strict=True),
    ],
)
def test_the_cluster_is_not_redundant(o: Observation) -> None:
    assert not report.takeover_agreed(o)


def test_no_secret_is_shown() -> None:
    config = config_of(settings())
    shown = report.of_cluster(config) | report.of_server(PRIMARY.record, PRIMARY)
    assert SECRET not in str(shown)
    assert shown["name"] == "n1"
    assert shown["write"] is True


def test_a_grant_from_an_earlier_boot_is_not_reported() -> None:
    shown = report.of_server(STANDBY.record, replace(STANDBY, boot="another"))
    assert shown["eligible"] is False


def test_the_peer_state_has_an_age() -> None:
    assert report.of_peer(PRIMARY.peer_state, PRIMARY, 0.5)["fresh"] is True
    old = report.of_peer(PRIMARY.peer_state, PRIMARY, 1.5)
    assert old["fresh"] is False
    assert old["heard"]["role"] == "standby"
    assert report.of_peer(None, PRIMARY, 0.5) == {"fresh": False, "silent_for": 0.5, "heard": None}


def test_a_stale_primary_gets_no_vip() -> None:
    assert holds_write_vip(PRIMARY)
    assert not holds_write_vip(replace(PRIMARY, boot="the next one"))
    assert not holds_write_vip(replace(PRIMARY, peer_state=PeerState(4, Role.PRIMARY, Postgres.PRIMARY)))


def test_a_primary_whose_poll_is_late_is_still_reported_as_the_primary() -> None:
    late = replace(PRIMARY, postgres=Postgres.UNKNOWN, late=True)
    assert report.of_server(late.record, late)["write"] is True

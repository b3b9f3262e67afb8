# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: every derived timeout outlasts the failure tolerance, in the order that safety needs."""

import re
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Timing
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.timeouts import (
    Explicit,
    Timeouts,
    derive,
    milliseconds,
    tolerance_of,
)
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS
from hypothesis import given
from hypothesis import strategies as st

TOLERANCES = st.integers(10, 600).map(lambda tenths: tenths / 10)


def connection(timeouts: Timeouts) -> dict[str, int]:
    return {name: int(value) for name, value in re.findall(r"(?:-c)?([a-z_]+)=(\d+)", timeouts.conninfo)}


def detection(timeouts: Timeouts, consensus: int | None = None) -> float:
    token = timeouts.corosync["token_ms"]
    return token + (consensus or 300)


@given(TOLERANCES, st.sampled_from(sorted(STACKS)))
def test_no_timeout_expires_within_the_tolerance(tolerance: float, stack: str) -> None:
    found = derive(tolerance, profile=STACKS[stack].inventory_rules.timeouts)
    standby = connection(found)
    receiver = milliseconds(found.postgresql["wal_receiver_timeout"])
    assert receiver is not None
    shortest_stall_that_ends_it = {
        "token": found.corosync["token_ms"] / 1000,
        "qdevice": found.corosync["qdevice_timeout_ms"] / 1000,
        "sender": standby["wal_sender_timeout"] / 1000 - 1,
        "receiver": receiver / 2000,
        "tcp": standby["tcp_user_timeout"] / 2000,
        "standby's keepalives": standby["keepalives_count"] * standby["keepalives_interval"],
        "server's keepalives": (int(found.postgresql["tcp_keepalives_count"]) - 1) * 2,
        "last retransmission": 0.2 * (2 ** found.services["tcp_retries"] - 1),
        "shortest Pacemaker operation": 20 + found.pacemaker["extra_seconds"],
        "ping": found.pacemaker["ping_dampen_seconds"] - 3,
        "drbd's requests": 7 * found.drbd["timeout"] / 10,
        "watchdog": found.services["agent_watchdog_seconds"],
        "keepalived": 2 * found.services["keepalived_check_failures"],
        **found.agent,
    }
    assert {name: one for name, one in shortest_stall_that_ends_it.items() if one <= tolerance} == {}
    assert found.drbd["ping_timeout"] / 10 >= tolerance or stack != "drbd" or found.warnings
    assert found.warnings == [] or (stack == "drbd" and tolerance > 30)


@given(TOLERANCES)
def test_every_value_is_within_the_range_of_its_program(tolerance: float) -> None:
    found = derive(tolerance)
    drbd, corosync = found.drbd, found.corosync
    assert drbd["timeout"] < 10 * min(drbd["ping_int"], drbd["connect_int"])
    assert drbd["ping_timeout"] <= 300
    assert connection(found)["keepalives_count"] <= 127
    assert 1.5 * corosync["qdevice_heartbeat_ms"] <= detection(found)
    assert corosync["qdevice_heartbeat_ms"] <= 0.8 * corosync["qdevice_timeout_ms"]


@given(
    TOLERANCES,
    st.builds(
        Explicit,
        token=st.none() | st.integers(500, 90_000),
        consensus=st.none() | st.integers(0, 20_000),
        wal_sender_timeout=st.none() | st.integers(0, 200_000),
        wal_receiver_status_interval=st.none() | st.integers(0, 100_000),
    ),
)
def test_explicit_values_win_and_corosync_still_comes_first(tolerance: float, explicit: Explicit) -> None:
    found = derive(tolerance, explicit)
    token, sender = found.corosync["token_ms"], connection(found)["wal_sender_timeout"]
    assert explicit.token in (None, token)
    assert explicit.wal_sender_timeout in (None, sender)
    assert bool(found.conflict) is (0 < sender < detection(found, explicit.consensus) + 1000)
    assert not found.conflict or explicit.wal_sender_timeout
    assert token >= tolerance * 1000 or found.warnings


@given(
    TOLERANCES,
    st.dictionaries(
        st.sampled_from(["message_max_age", "standby_timeout", "primary_timeout"]), st.integers(2, 90), max_size=1
    ),
)
def test_the_primary_s_agent_acts_first_whichever_value_is_explicit(tolerance: float, own: dict[str, float]) -> None:
    found = derive(tolerance, Explicit(agent=own), profile=STACKS["keepalived"].inventory_rules.timeouts)
    timing = Timing(**found.agent)
    assert all(getattr(timing, key) == seconds for key, seconds in own.items())
    assert timing.message_max_age <= timing.standby_timeout < timing.primary_timeout
    assert timing.standby_timeout >= tolerance or found.warnings


@given(TOLERANCES)
def test_the_windows_that_protect_commits_do_not_grow(tolerance: float) -> None:
    timing = Timing(**derive(tolerance).agent)
    assert (timing.message_max_age, timing.streaming_timeout, timing.isolation_timeout) == (1.0, 1.5, 2.0)
    assert (timing.unhealthy_timeout, timing.slow_write_timeout >= 15) == (5.0, True)


def test_an_explicit_unhealthy_timeout_also_limits_slowness() -> None:
    assert derive(5, Explicit(agent={"unhealthy_timeout": 90})).agent["slow_write_timeout"] == 90


def test_the_agent_s_defaults_are_those_of_the_default_tolerance() -> None:
    assert Timing(**derive().agent) == Timing()


def test_the_lowest_tolerance_is_close_to_the_first_release() -> None:
    found = derive(1)
    assert (found.corosync["token_ms"], found.corosync["qdevice_heartbeat_ms"]) == (1250, 900)
    assert (connection(found)["wal_sender_timeout"], connection(found)["tcp_user_timeout"]) == (5000, 5000)
    assert found.drbd == {"timeout": 40, "ping_int": 5, "connect_int": 5, "ping_timeout": 20}
    assert (found.agent["standby_timeout"], found.agent["primary_timeout"], found.agent["client_network_timeout"]) == (
        2,
        2.5,
        3,
    )


def test_backups_and_subscribers_keep_a_long_timeout() -> None:
    assert derive(1).postgresql["wal_sender_timeout"] == "60s"


@pytest.mark.parametrize("written", [5, 5.0, "5", " 5 ", "5s", "5 S", "5 seconds", "5000ms", "05", None, ""])
def test_ordinary_spellings_of_the_tolerance(written: Any) -> None:
    assert tolerance_of(written) == 5


@pytest.mark.parametrize("written", [0, 0.9, 61, -5, 5000, True, "five", "5,5", [5], "nan", float("inf"), "2min"])
def test_an_invalid_tolerance_is_refused(written: Any) -> None:
    with pytest.raises(PghaError, match="from 1 to 60"):
        tolerance_of(written)


@pytest.mark.parametrize(
    ("written", "expected"),
    [("5s", 5000), ("5000", 5000), (5000, 5000), ("1min", 60_000), ("0.5 h", 1_800_000), ("5 S", None), ("", None)],
)
def test_durations_are_parsed_as_in_postgresql(written: Any, expected: float | None) -> None:
    assert milliseconds(written) == expected

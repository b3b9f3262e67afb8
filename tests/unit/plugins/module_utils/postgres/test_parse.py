# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing the captured output of the tools of PostgreSQL 15 and 17."""

import datetime
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import parse
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import (
    History,
    Lsn,
    Position,
    State,
    TimelineSwitch,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.wal.wal_files import segment_on
from hypothesis import given
from hypothesis import strategies as st

FIXTURES = Path(__file__).resolve().parents[4] / "fixtures" / "postgres"
VERSIONS = ("15", "17")
LSNS = st.builds(Lsn, st.integers(0, 2**64 - 1))
STATES = {
    "primary": State.PRIMARY,
    "standby": State.STANDBY,
    "stopped-primary": State.PRIMARY_STOPPED,
    "stopped-standby": State.STANDBY_STOPPED,
    "crashed-primary": State.PRIMARY,
    "crashed-standby": State.STANDBY,
    "clone-not-started": State.PRIMARY,
}


def text(version: str, name: str) -> str:
    return (FIXTURES / version / name).read_text()


@pytest.mark.parametrize(("version", "situation"), [*(("15", one) for one in STATES), ("17", "stopped-primary")])
def test_real_control_data_are_read(version: str, situation: str) -> None:
    found = parse.control(text(version, f"controldata-{situation}.txt"))
    assert found.state is STATES[situation]
    assert found.system_identifier.isdigit()
    assert (found.checksums, found.wal_log_hints, found.wal_level) == (True, True, "replica")
    assert found.segment_bytes == 16 * 1024 * 1024
    assert found.redo_lsn <= found.checkpoint_lsn


@pytest.mark.parametrize(
    ("version", "situation", "connections"), [("15", "standby", 200), ("17", "stopped-primary", 100)]
)
def test_control_data_include_the_settings_of_the_wal(version: str, situation: str, connections: int) -> None:
    assert parse.control(text(version, f"controldata-{situation}.txt")).settings == {
        "max_connections": connections,
        "max_worker_processes": 8,
        "max_wal_senders": 10,
        "max_prepared_transactions": 0,
        "max_locks_per_transaction": 64,
    }


@pytest.mark.parametrize("version", VERSIONS)
def test_a_real_history_is_read(version: str) -> None:
    history = parse.history(3, text(version, "history-3.txt"))
    assert [switch.timeline for switch in history.switches] == [1, 2]
    assert history.switches[0].lsn < history.switches[1].lsn
    stopped = parse.control(text(version, "controldata-stopped-primary.txt"))
    # The standby that was promoted had the shutdown checkpoint: it is the last common record.
    assert history.contains(Position(1, stopped.checkpoint_lsn, is_end=False))
    assert not history.contains(Position(1, history.switches[0].lsn, is_end=False))


def test_a_real_manifest_yields_the_wal_range() -> None:
    found = parse.backup(text("15", "backup_manifest-tail.txt"))
    assert (found.timeline, str(found.start)) == (1, "0/3000028")
    assert found.start < found.end


@pytest.mark.parametrize("version", VERSIONS)
def test_the_end_of_real_wal_lies_beyond_the_checkpoint(version: str) -> None:
    end = parse.wal_end(1, text(version, "waldump-standby.txt"))
    stopped = parse.control(text(version, "controldata-stopped-standby.txt"))
    assert end is not None
    assert not end.is_end
    assert stopped.checkpoint_lsn < end.lsn < stopped.min_recovery_end


def test_the_real_progress_is_counted() -> None:
    assert parse.copied_bytes(text("15", "progress.txt")) > 30 * 1024 * 1024
    assert parse.copied_bytes("pg_basebackup: initiating base backup, waiting for checkpoint to complete\n") == 0


def test_the_timeline_of_a_promotion_is_known_before_its_first_checkpoint() -> None:
    found = parse.control(text("15", "controldata-crashed-after-promotion.txt"))
    assert (found.timeline, found.reached_timeline) == (1, 2)


@pytest.mark.parametrize("printed", ["", "nonsense", "Database cluster state: dreaming\n"])
def test_control_data_that_cannot_be_read_are_an_error(printed: str) -> None:
    with pytest.raises(ParseError):
        parse.control(printed)


def test_an_invalid_number_is_reported() -> None:
    broken = text("15", "controldata-primary.txt").replace("TimeLineID:       2", "TimeLineID:       two")
    with pytest.raises(ParseError, match="Latest checkpoint's TimeLineID"):
        parse.control(broken)


@pytest.mark.parametrize(("zone", "hours"), [("UTC", 0), ("XXX-2", 2)])
def test_the_checkpoint_time_is_local_time(monkeypatch: pytest.MonkeyPatch, zone: str, hours: int) -> None:
    monkeypatch.setenv("TZ", zone)
    time.tzset()
    try:
        found = parse.control(text("17", "controldata-crashed-standby.txt"))
    finally:
        monkeypatch.undo()
        time.tzset()
    written = datetime.datetime(2026, 11, 21, 9, 13, 50, tzinfo=datetime.UTC).timestamp()
    assert found.checkpoint_time == written - hours * 3600


@pytest.mark.parametrize("printed", ["", "gestern", "Sat Mrz 21 09:13:50 2026", "Sat Nov 21 soon 2026"])
def test_an_invalid_time_is_reported(printed: str) -> None:
    broken = text("17", "controldata-crashed-standby.txt").replace("Sat Nov 21 09:13:50 2026", printed)
    with pytest.raises(ParseError, match="Time of latest checkpoint"):
        parse.control(broken)


def test_a_history_line_without_lsn_is_reported() -> None:
    with pytest.raises(ParseError, match="line 2"):
        parse.history(3, "1\t0/1752A28\tno recovery target\nbroken\n")


def test_a_manifest_without_wal_is_an_error() -> None:
    with pytest.raises(ParseError, match="WAL-Ranges"):
        parse.backup('{ "PostgreSQL-Backup-Manifest-Version": 1 }')


def test_another_pg_waldump_error_yields_no_end() -> None:
    assert parse.wal_end(1, "pg_waldump: error: could not find any WAL file") is None


@pytest.mark.parametrize("printed", ["", "16", "16/", "/1", "x/1", "123456789/0"])
def test_an_invalid_lsn_is_refused(printed: str) -> None:
    with pytest.raises(ParseError):
        Lsn.parse(printed)


@given(LSNS, LSNS)
def test_lsns_read_back_and_keep_their_order(one: Lsn, other: Lsn) -> None:
    assert Lsn.parse(str(one)) == one
    assert (one < other) == (one.value < other.value)


@given(LSNS)
def test_a_position_lies_in_its_wal_segment(position: Lsn) -> None:
    size = 16 * 1024 * 1024
    start = position.segment_start(size)
    assert start <= position < Lsn(start.value + size)
    assert start.file_name(size) == position.file_name(size)


@given(st.lists(LSNS, min_size=1, max_size=6), st.text(alphabet="abc #\t", max_size=20))
def test_histories_read_back(positions: list[Lsn], reason: str) -> None:
    switches = tuple(TimelineSwitch(number, position) for number, position in enumerate(sorted(positions), start=1))
    written = "".join(f"{switch.timeline}\t{switch.lsn}\t{reason}\n" for switch in switches)
    current = len(switches) + 1
    assert parse.history(current, written) == History(current, switches)


@given(LSNS, LSNS)
def test_an_ancestor_timeline_ends_at_its_switch_point(switch: Lsn, position: Lsn) -> None:
    history = History(2, (TimelineSwitch(1, switch),))
    assert history.contains(Position(1, position)) == (position <= switch)
    assert history.contains(Position(1, position, is_end=False)) == (position < switch)
    assert history.contains(Position(2, position))
    assert not history.contains(Position(3, position))


def test_rewind_size_and_wal_start_are_parsed() -> None:
    assert parse.rewind_cost(text("15", "rewind-dry-run.txt")) > 2**20
    assert parse.label_start(text("15", "backup_label-rewound.txt")) == Lsn.parse("0/3000028")
    with pytest.raises(ParseError, match="how much it has to copy"):
        parse.rewind_cost(text("15", "rewind-wal-recycled.txt"))
    with pytest.raises(ParseError, match="no WAL start location"):
        parse.label_start("")


def test_a_recovery_to_before_a_failover_ends_both_ancestors() -> None:
    history = parse.history(3, "1\t0/70000000\tno recovery target\n\n2\t0/62000100\tbefore 2026-01-01\n")
    names = [segment_on(history, Lsn(number << 24), 1 << 24)[:8] for number in (0x61, 0x62, 0x65, 0x71)]
    assert names == ["00000001", "00000003", "00000003", "00000003"]
    assert not history.contains(Position(1, Lsn(0x65 << 24)))

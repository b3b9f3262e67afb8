# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decision table for keep, rewind and clone, on real control data of both versions."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import parse
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import (
    Backup,
    Control,
    History,
    Lsn,
    Position,
    State,
    TimelineSwitch,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.plan import (
    CRASHED_PRIMARY,
    Decision,
    Source,
    Target,
    clone_plan,
    position_of,
    refuse_source,
)
from hypothesis import given
from hypothesis import strategies as st

FIXTURES = Path(__file__).resolve().parents[5] / "fixtures" / "postgres"


def control_of(version: str, situation: str) -> Control:
    return parse.control((FIXTURES / version / f"controldata-{situation}.txt").read_text())


BASE = control_of("15", "standby")
HERE, NEAR, FAR = Lsn(0x3000100), Lsn(0x3000200), Lsn(0x9000000)
AFTER, AT, BEFORE = TimelineSwitch(2, NEAR), TimelineSwitch(2, HERE), TimelineSwitch(2, Lsn(0x3000000))
STANDBY = replace(BASE, timeline=2, checkpoint_lsn=Lsn(0x3000060), min_recovery_end=HERE, min_recovery_timeline=2)
STOPPED = replace(
    STANDBY, state=State.PRIMARY_STOPPED, checkpoint_lsn=HERE, min_recovery_end=Lsn(0), min_recovery_timeline=0
)
COPY = Backup(2, Lsn(0x3000028), HERE)


def target(control: Control | None, **more: Any) -> Target:
    return replace(Target(exists=True, control=control, programs=15), **more)


def source(*switches: TimelineSwitch, timeline: int = 3, **more: Any) -> Source:
    default = Source(
        primary=True,
        system_identifier=BASE.system_identifier,
        history=History(timeline, switches),
        position=FAR,
        version=15,
    )
    return replace(default, **more)


RUNNING = replace(STANDBY, state=State.PRIMARY)
KEPT, CLONED, PREPARED = Decision.KEEP, Decision.CLONE, Decision.PREPARE


@pytest.mark.parametrize(
    ("situation", "observed", "primary", "decision", "reason"),
    [
        ("no data", Target(exists=False), source(), CLONED, "no data yet"),
        ("unreadable", target(None), source(), CLONED, "cannot be read"),
        ("behind", target(STANDBY), source(AFTER), KEPT, "0/3000100 on timeline 2 is in the primary's history"),
        ("replayed exactly to the divergence point", target(STANDBY), source(AT), KEPT, "in the primary's history"),
        ("past the divergence point", target(STANDBY), source(BEFORE), CLONED, "diverged"),
        (
            "stopped standby",
            target(replace(STANDBY, state=State.STANDBY_STOPPED)),
            source(AFTER),
            KEPT,
            "in the primary's history",
        ),
        (
            "received past the divergence point",
            target(STANDBY, wal_end=Position(2, FAR)),
            source(AFTER),
            CLONED,
            "diverged",
        ),
        (
            "its last received record begins at the divergence point",
            target(STANDBY, wal_end=Position(2, NEAR, is_end=False)),
            source(AFTER),
            CLONED,
            "diverged",
        ),
        ("clean stop before the divergence point", target(STOPPED), source(AFTER), KEPT, "in the primary's history"),
        ("clean stop, and the shutdown checkpoint not sent", target(STOPPED), source(AT), CLONED, "diverged"),
        ("an unknown timeline", target(STOPPED), source(timeline=7), CLONED, "diverged"),
        ("the same timeline", target(STANDBY), source(timeline=2), KEPT, "in the primary's history"),
        ("ahead on the same timeline", target(STANDBY), source(timeline=2, position=Lsn(1)), CLONED, "diverged"),
        ("two primaries on one timeline", target(STOPPED), source(timeline=2), CLONED, "both servers were primary"),
        ("a fresh clone", target(RUNNING, backup=COPY), source(timeline=2), KEPT, "in the primary's history"),
        ("a fresh clone of a lost primary", target(RUNNING, backup=COPY), source(BEFORE), CLONED, "diverged"),
        (
            "a fresh clone that begins before the divergence point and ends after it",
            target(RUNNING, backup=COPY),
            source(TimelineSwitch(2, Lsn(0x3000080))),
            CLONED,
            "diverged",
        ),
        ("WAL gone", target(STANDBY, wal_gone="removed"), source(AFTER), CLONED, "no longer has the WAL"),
        ("no signal", target(STOPPED, signal=False), source(AFTER), PREPARED, "standby.signal"),
        ("overridden", target(STOPPED, overrides=("restore",)), source(AFTER), PREPARED, "auto.conf sets restore"),
        (
            "overridden, but running",
            target(STANDBY, overrides=("restore",), running=True),
            source(AFTER),
            KEPT,
            "in the primary's history",
        ),
        ("no slot", target(STANDBY), source(AFTER, slot_ready=False), PREPARED, "no slot"),
        ("a running standby", target(STANDBY, running=True), source(AFTER), KEPT, "in the primary's history"),
    ],
)
def test_decisions(situation: str, observed: Target, primary: Source, decision: Decision, reason: str) -> None:
    step = clone_plan(observed, primary)
    assert step.decision is decision, f"{situation}: {step.reason}"
    assert reason in step.reason


@pytest.mark.parametrize("state", sorted(CRASHED_PRIMARY, key=str))
def test_a_primary_that_crashed_is_never_kept(state: State) -> None:
    step = clone_plan(target(replace(STANDBY, state=state)), source(AFTER, timeline=2))
    assert step.decision is Decision.CLONE
    assert "WAL that it never sent" in step.reason


@pytest.mark.parametrize("version", ["15", "17"])
@pytest.mark.parametrize(
    ("situation", "decision"),
    [
        ("stopped-primary", Decision.KEEP),
        ("stopped-standby", Decision.KEEP),
        ("crashed-standby", Decision.KEEP),
        ("crashed-primary", Decision.CLONE),
    ],
)
def test_real_data_against_the_history_that_followed(version: str, situation: str, decision: Decision) -> None:
    control = control_of(version, situation)
    history = parse.history(3, (FIXTURES / version / "history-3.txt").read_text())
    primary = source(system_identifier=control.system_identifier, history=history)
    assert clone_plan(target(control), primary).decision is decision


DIVERGED = replace(STOPPED, checksums=True)
CRASHED = replace(DIVERGED, state=State.PRIMARY, checkpoint_lsn=Lsn(0x2000000))
OWN, OTHER = History(2, (TimelineSwitch(1, Lsn(0x2000000)),)), History(2, (TimelineSwitch(1, Lsn(0x1000000)),))
SWITCHES = (TimelineSwitch(1, Lsn(0x2000000)), BEFORE)
REWOUND = Decision.REWIND


@pytest.mark.parametrize(
    ("situation", "observed", "primary", "decision", "reason"),
    [
        ("it diverged", target(DIVERGED), source(*SWITCHES), REWOUND, "divergence point is 0/3000000 on timeline 2"),
        ("it crashed as a primary", target(CRASHED), source(*SWITCHES), REWOUND, "did not shut down cleanly"),
        ("a diverged standby", target(replace(STANDBY, state=State.STANDBY_STOPPED)), source(BEFORE),
         REWOUND, "diverged"),
        ("no checkpoint", target(replace(CRASHED, timeline=1, min_recovery_timeline=2)), source(BEFORE), REWOUND, " 2"),
        ("wal_log_hints suffices", target(replace(DIVERGED, checksums=False, wal_log_hints=True)), source(*SWITCHES),
         REWOUND, ""),
        ("the same history", target(DIVERGED, history=OWN), source(*SWITCHES), REWOUND, ""),
        ("it can stream", target(STANDBY), source(AFTER), KEPT, "in the primary's history"),
        ("another timeline of that number", target(DIVERGED, history=OTHER), source(*SWITCHES),
         CLONED, "differs from the primary's"),
        ("interrupted", target(DIVERGED, half_rewound=True), source(*SWITCHES), CLONED, "pg_rewind was interrupted"),
        ("no checksums", target(replace(DIVERGED, checksums=False, wal_log_hints=False)), source(*SWITCHES), CLONED,
         "neither data checksums nor"),
        ("two primaries on one timeline", target(CRASHED), source(timeline=2), CLONED, "not an ancestor"),
        ("an unknown timeline", target(DIVERGED), source(timeline=7), CLONED, "not an ancestor"),
        ("a diverged standby that crashed", target(STANDBY, wal_end=Position(2, FAR)), source(BEFORE), CLONED,
         "not shut down cleanly"),
        ("a clone that never ran", target(CRASHED, backup=COPY), source(BEFORE), CLONED, "not shut down cleanly"),
        ("a blocker", target(DIVERGED, rewind_blocker="other WAL"), source(*SWITCHES), CLONED, "other WAL"),
        ("WAL gone", target(STANDBY, wal_gone="removed"), source(AFTER), CLONED, "no longer has the WAL"),
    ],
)  # fmt: skip
def test_decisions_where_a_rewind_is_allowed(
    situation: str, observed: Target, primary: Source, decision: Decision, reason: str
) -> None:
    step = clone_plan(observed, primary, rewind=True)
    assert step.decision is decision, f"{situation}: {step.reason}"
    assert reason in step.reason
    assert clone_plan(observed, primary).decision is not REWOUND, "a rewind was not allowed"


def test_data_whose_timeline_began_elsewhere_is_not_kept() -> None:
    """Both servers were promoted independently to timeline 2; the primary is now on timeline 3."""
    assert clone_plan(target(STANDBY, history=OWN), source(*SWITCHES[:1], AFTER)).decision is Decision.KEEP
    step = clone_plan(target(STANDBY, history=OTHER), source(*SWITCHES[:1], AFTER))
    assert step.decision is Decision.CLONE
    assert "differs from the primary's" in step.reason


@pytest.mark.parametrize("version", ["15", "17"])
def test_real_data_of_a_primary_that_crashed_is_rewound(version: str) -> None:
    control = control_of(version, "crashed-primary")
    history = parse.history(3, (FIXTURES / version / "history-3.txt").read_text())
    primary = source(system_identifier=control.system_identifier, history=history, version=int(version))
    crashed = target(control, programs=int(version))
    expected = REWOUND if history.switch_point(control.timeline) else CLONED
    assert clone_plan(crashed, primary, rewind=True).decision is expected
    assert expected is REWOUND


def test_a_rewind_is_refused_while_postgresql_runs_and_needs_no_space() -> None:
    with pytest.raises(PghaError, match="is running in the data directory"):
        clone_plan(target(DIVERGED, running=True), source(*SWITCHES), rewind=True)
    full = target(DIVERGED, obstacle="a mount point", free_bytes=0)
    assert clone_plan(full, source(*SWITCHES, size_bytes=10), rewind=True).decision is REWOUND


def test_a_rewind_with_binaries_of_another_version_is_refused() -> None:
    with pytest.raises(PghaError, match="local binaries are version 17"):
        clone_plan(target(DIVERGED, programs=17), source(*SWITCHES), rewind=True)


def test_an_interrupted_clone_is_completed_first() -> None:
    assert clone_plan(target(STANDBY, unfinished=True), source(BEFORE), force=True).decision is Decision.FINISH


REFUSED = [
    ("a running server", target(STANDBY, running=True), source(BEFORE), "is running in the data directory"),
    ("a running, unfinished one", target(STANDBY, running=True, unfinished=True), source(), "is running in the data"),
    ("a mount point", target(STANDBY, obstacle="/d is a mount point"), source(BEFORE), "mount point"),
    (
        "other programs",
        target(STANDBY, programs=17),
        source(BEFORE),
        "local binaries are version 17",
    ),
    ("every standby", target(None), source(synchronous_names="ANY 1 (*)"), "acknowledge commits"),
    ("disk full", target(None, free_bytes=9), source(size_bytes=10, tablespaces=()), "Not enough disk space"),
]


@pytest.mark.parametrize(("situation", "observed", "primary", "message"), REFUSED)
def test_an_unsafe_or_impossible_clone_is_refused(
    situation: str, observed: Target, primary: Source, message: str
) -> None:
    with pytest.raises(PghaError, match=message):
        clone_plan(observed, primary)
    harmless = replace(observed, running=False, unfinished=False, obstacle="", programs=15, free_bytes=10)
    step = clone_plan(harmless, replace(primary, synchronous_names="n2"))
    assert step.decision is Decision.CLONE, situation


def test_with_tablespaces_free_space_is_not_checked() -> None:
    primary = source(size_bytes=10, tablespaces=("/srv/extra",))
    assert clone_plan(Target(exists=False, free_bytes=9, programs=15), primary).decision is Decision.CLONE


def test_kept_data_need_no_space_and_no_swap() -> None:
    step = clone_plan(target(STANDBY, obstacle="a mount point", free_bytes=0), source(AFTER, size_bytes=10))
    assert step.decision is Decision.KEEP


def test_foreign_data_are_refused_without_replace_foreign() -> None:
    foreign = source(timeline=2, system_identifier="1")
    with pytest.raises(PghaError, match="another cluster"):
        clone_plan(target(STANDBY), foreign)
    with pytest.raises(PghaError, match="another cluster"):
        clone_plan(target(STANDBY), foreign, force=True)
    assert clone_plan(target(STANDBY), foreign, replace_foreign=True).decision is Decision.CLONE


def test_a_clone_can_be_forced() -> None:
    assert clone_plan(target(STANDBY), source(timeline=2), force=True).decision is Decision.CLONE


def test_a_wrong_source_is_refused() -> None:
    refuse_source(source(), BASE.system_identifier)
    with pytest.raises(PghaError, match="it is a standby"):
        refuse_source(source(primary=False), "")
    with pytest.raises(PghaError, match="another cluster"):
        refuse_source(source(), "1")


@given(
    st.sampled_from(State),
    st.integers(1, 4),
    st.tuples(st.integers(1, 2**40), st.integers(1, 2**40)),
    st.lists(st.builds(TimelineSwitch, st.integers(1, 4), st.builds(Lsn, st.integers(1, 2**40))), max_size=3),
    st.integers(1, 5),
)
def test_kept_data_are_always_in_the_history_of_the_primary(
    state: State, timeline: int, places: tuple[int, int], switches: list[TimelineSwitch], current: int
) -> None:
    place, received = places
    control = replace(
        BASE,
        state=state,
        timeline=timeline,
        checkpoint_lsn=Lsn(place),
        min_recovery_end=Lsn(place),
        min_recovery_timeline=timeline,
    )
    observed = target(control, wal_end=Position(timeline, Lsn(received)))
    primary = source(*switches, timeline=current, position=Lsn(2**41))
    if clone_plan(observed, primary).decision is Decision.KEEP:
        reached = position_of(observed)
        assert reached is not None
        assert state not in CRASHED_PRIMARY
        assert reached.lsn >= Lsn(place)
        assert timeline == current or any(
            switch.timeline == timeline and reached.lsn <= switch.lsn for switch in switches
        )

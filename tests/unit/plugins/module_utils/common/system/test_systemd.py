# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a systemd unit, the files that it has not read, and the resulting systemctl commands."""

import os
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.systemd import (
    PROPERTIES,
    RELOADED,
    RESTARTED,
    Unit,
    managed_steps_of,
    newer_than,
    steps_of,
)

# As `systemctl show` of systemd 252 prints them.
SHOWN = (
    "LoadState=loaded\nActiveState=active\nUnitFileState=enabled\nStateChangeTimestampMonotonic=905712345\n"
    "InactiveExitTimestampMonotonic=905600000\nNeedDaemonReload=no\n"
)
MISSING = (
    "LoadState=not-found\nActiveState=inactive\nUnitFileState=\nStateChangeTimestampMonotonic=0\n"
    "InactiveExitTimestampMonotonic=0\nNeedDaemonReload=no\n"
)
RUNS = Unit.of("pgha-agent.service", SHOWN)


def test_an_active_unit_needs_no_step() -> None:
    assert Unit(loaded=True, active=True, enabled=True, outdated=False, started=905.6, state_changed=905.712345) == RUNS
    assert steps_of(RUNS, [], RESTARTED) == []


@pytest.mark.parametrize("state", ["reloading", "refreshing"])
def test_a_reloading_unit_is_active(state: str) -> None:
    assert Unit.of("x", SHOWN.replace("ActiveState=active", f"ActiveState={state}")).active


@pytest.mark.parametrize("state", ["inactive", "failed", "activating"])
def test_an_inactive_unit_is_only_started(state: str) -> None:
    unit = Unit.of("x", SHOWN.replace("ActiveState=active", f"ActiveState={state}"))
    assert steps_of(unit, ["/etc/x"], RESTARTED) == ["daemon-reload", "start"]
    assert steps_of(unit, ["/etc/x"], RELOADED) == ["daemon-reload", "start"]


def test_a_newer_file_causes_a_restart_or_a_reload() -> None:
    assert steps_of(RUNS, ["/etc/x"], RESTARTED) == ["restart"]
    assert steps_of(RUNS, ["/etc/x"], RELOADED) == ["reload"]


def test_an_unloaded_unit_is_enabled_and_started() -> None:
    assert steps_of(Unit.of("x", MISSING), [], RESTARTED) == ["enable", "start"]


def test_a_changed_unit_file_causes_a_daemon_reload_first() -> None:
    unit = Unit.of("x", SHOWN.replace("NeedDaemonReload=no", "NeedDaemonReload=yes"))
    assert steps_of(unit, ["/etc/x"], RESTARTED) == ["daemon-reload", "restart"]
    # For example, a drop-in that affects only how the unit stops.
    assert steps_of(unit, [], RESTARTED) == ["daemon-reload"]


def test_a_unit_that_does_not_start_at_boot() -> None:
    assert steps_of(Unit.of("x", SHOWN.replace("=enabled", "=disabled")), [], RESTARTED) == ["enable"]


def test_output_without_properties_is_refused() -> None:
    with pytest.raises(ParseError, match="Unit properties are missing"):
        Unit.of("x", "Failed to connect to bus\n")


def test_the_ctime_counts_and_not_the_mtime(tmp_path: Path) -> None:
    before = time.monotonic()
    unpacked, old = tmp_path / "unpacked", tmp_path / "old"
    _wait_for_the_clock(tmp_path)
    for path in (unpacked, old):
        path.write_text("")
    os.utime(unpacked, (0, 0))
    assert newer_than(before, [str(unpacked), str(old), str(tmp_path / "none")]) == [str(unpacked), str(old)]
    _wait_for_the_clock(tmp_path)
    after = time.monotonic()
    assert newer_than(after, [str(unpacked), str(old)]) == []


def test_a_directory_is_as_new_as_its_newest_file_except_bytecode(tmp_path: Path) -> None:
    (tmp_path / "agent" / "__pycache__").mkdir(parents=True)
    (tmp_path / "agent" / "main.py").write_text("")
    _wait_for_the_clock(tmp_path / "agent")
    started = time.monotonic()
    _wait_for_the_clock(tmp_path / "agent")
    (tmp_path / "agent" / "__pycache__" / "main.cpython-311.pyc").write_text("")
    assert newer_than(started, [str(tmp_path)]) == []
    (tmp_path / "agent" / "main.py").write_text("new")
    assert newer_than(started, [str(tmp_path)]) == [str(tmp_path)]


def test_a_link_that_was_switched_to_older_files_is_newer(tmp_path: Path) -> None:
    release, current = tmp_path / "release", tmp_path / "current"
    release.mkdir()
    (release / "main.py").write_text("")
    _wait_for_the_clock(tmp_path)
    started = time.monotonic()
    _wait_for_the_clock(tmp_path)
    current.symlink_to(release)
    assert newer_than(started, [str(release), str(current)]) == [str(current)]


def test_a_ctime_in_the_future_is_ignored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    started = time.monotonic() - 7200
    (tmp_path / "x").write_text("")
    now = time.time()
    assert newer_than(started, [str(tmp_path)]) == [str(tmp_path)]
    # The clock has since been set back by an hour.
    monkeypatch.setattr(time, "time", lambda: now - 3600)
    assert newer_than(started, [str(tmp_path)]) == []


def _wait_for_the_clock(directory: Path) -> None:
    """Wait until the file system's clock, which has a resolution of some milliseconds, has advanced."""
    probe = directory / "__pycache__" / "probe"
    probe.parent.mkdir(exist_ok=True)
    began = time.time_ns()
    while True:
        probe.write_text("")
        if probe.stat().st_ctime_ns > began:
            return


def test_a_masked_unit_counts_as_disabled() -> None:
    shown = "".join(f"{name}=\n" for name in PROPERTIES) + "LoadState=masked\nUnitFileState=masked"
    assert managed_steps_of(Unit.of("postgresql.service", shown), [], "restarted") == []

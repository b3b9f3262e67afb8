# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state record, the session counter, the flags and the boot ID."""

import os
import time
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent import state_files
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Role, StateRecord
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import boot_id, next_session
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import Flag, write


def test_a_record_is_read_as_it_was_written(tmp_path: Path) -> None:
    path = tmp_path / "record.json"
    assert isinstance(state_files.load_record(path), Unknown)
    for record in (
        StateRecord(3, Role.PRIMARY, "b", sync_required=True, offered=True),
        StateRecord(3, Role.STANDBY, "b", eligible=True),
        StateRecord(4, Role.OUT, "b", yielded=True),
    ):
        state_files.store_record(path, record, "demo/n1")
        assert state_files.load_record(path) == state_files.Stored(record, "demo/n1")
    assert [one.name for one in tmp_path.iterdir()] == ["record.json"]


@pytest.mark.parametrize("text", ["", "{}", "[]", '{"reign": 1, "role": "king"}'])
def test_a_corrupt_state_file_is_unknown(tmp_path: Path, text: str) -> None:
    path = tmp_path / "record.json"
    path.write_text(text, encoding="utf-8")
    assert isinstance(state_files.load_record(path), Unknown)


def test_a_copy_that_cannot_be_updated_is_not_left_behind(tmp_path: Path) -> None:
    (run := tmp_path / "run").mkdir()
    file = state_files.RecordFile(tmp_path, run, "demo/n1")
    file.store(StateRecord(1))
    (run / ".record.json.new").mkdir()
    file.store(StateRecord(2))
    assert file.recover() == StateRecord(2)


def test_each_start_has_a_higher_number(tmp_path: Path) -> None:
    assert [next_session(tmp_path, lambda: 7.9) for _start in range(3)] == [7, 8, 9]
    # A clock that was set back does not lower the number.
    assert next_session(tmp_path, lambda: 3.0) == 10


def test_the_session_grows_even_after_a_disk_replacement(tmp_path: Path) -> None:
    (old := tmp_path / "old").mkdir()
    (new := tmp_path / "new").mkdir()
    assert next_session(new, lambda: 5000.0) > max(next_session(old, lambda: 4000.0) for _start in range(9))


def test_a_corrupt_counter_is_not_reset(tmp_path: Path) -> None:
    (tmp_path / "session").write_text("", encoding="utf-8")
    with pytest.raises(PghaError, match="does not contain a number"):
        next_session(tmp_path)


def test_a_write_syncs_the_file_and_then_the_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The lab cannot test this: its power cuts keep the host's page cache."""
    path, seen = tmp_path / "record", list[tuple[str, bool]]()

    def fsync(descriptor: int) -> None:
        seen.append((Path(f"/proc/self/fd/{descriptor}").readlink().name, path.exists()))

    monkeypatch.setattr(os, "fsync", fsync)
    write(path, "new")
    assert seen == [(".record.new", False), (tmp_path.name, True)]


def test_a_file_is_replaced_atomically(tmp_path: Path) -> None:
    path = tmp_path / "some"
    write(path, "old")
    write(path, "new")
    assert path.read_text(encoding="utf-8") == "new"
    assert [entry.name for entry in tmp_path.iterdir()] == ["some"]


def test_a_flag_survives_a_restart(tmp_path: Path) -> None:
    pause = Flag(tmp_path, "paused")
    assert not pause.on
    pause.set(True)
    assert Flag(tmp_path, "paused").on
    pause.set(False)
    pause.set(False)
    assert not Flag(tmp_path, "paused").on


def test_the_boot_id_is_stable_and_unique(tmp_path: Path) -> None:
    kernel = tmp_path / "boot_id"
    kernel.write_text("one\n", encoding="utf-8")
    run = tmp_path / "run"
    run.mkdir()
    first = boot_id(run, kernel)
    assert boot_id(run, kernel) == first
    # The same kernel: a system container that was killed and started again.
    (run / "boot").unlink()
    second = boot_id(run, kernel)
    assert second != first
    # A new kernel where /run was kept.
    kernel.write_text("two\n", encoding="utf-8")
    assert boot_id(run, kernel) not in (first, second)


def test_a_full_disk_does_not_prevent_the_start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The VIPs would be lost with the agent. Two starts within a second must still get different numbers."""

    def full(*_given: object) -> None:
        raise OSError(28, "No space left on device")

    first = next_session(tmp_path)
    monkeypatch.setattr(state_files, "write", full)
    later = [next_session(tmp_path, lambda: time.time() + 10) for _start in range(2)]
    assert first < later[0] < later[1]
    with pytest.raises(OSError, match="No space"):
        next_session(tmp_path, lambda: 5.0)

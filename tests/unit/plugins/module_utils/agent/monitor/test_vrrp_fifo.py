# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's FIFO is read in order and without loss."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.vrrp_fifo import FIFO, UNKNOWN, VrrpFifo


@pytest.fixture
def keepalived(tmp_path: Path) -> Iterator[int]:
    """keepalived's end, opened as keepalived opens it."""
    os.mkfifo(tmp_path / FIFO)
    pipe = os.open(tmp_path / FIFO, os.O_RDWR | os.O_NONBLOCK)
    yield pipe
    os.close(pipe)


def line(instance: str, state: str) -> bytes:
    return f'INSTANCE "{instance}" {state} 100\n'.encode()


def test_every_change_is_read_once_and_in_order(tmp_path: Path, keepalived: int) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)) as notices:
        assert notices.read() == []
        for state in ("BACKUP", "MASTER"):
            os.write(keepalived, line("watch", state))
        os.write(keepalived, line("write", "FAULT"))
        assert notices.read() == [("watch", "BACKUP"), ("watch", "MASTER"), ("write", "FAULT")]
        assert notices.read() == []


def test_a_restarted_agent_has_the_saved_state_and_the_changes_since(tmp_path: Path, keepalived: int) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)) as notices:
        assert notices.last() == []
        os.write(keepalived, line("watch", "MASTER") + line("watch", "BACKUP"))
        notices.keep(notices.read())
    os.write(keepalived, line("watch", "MASTER"))
    with contextlib.closing(VrrpFifo(tmp_path)) as again:
        assert again.last() == [("watch", "BACKUP")]
        assert again.read() == [("watch", "MASTER")]


def test_changes_are_readable_after_keepalived_exits(tmp_path: Path) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)) as notices:
        pipe = os.open(tmp_path / FIFO, os.O_RDWR | os.O_NONBLOCK)
        os.write(pipe, line("watch", "STOP"))
        os.close(pipe)
        assert notices.read() == [("watch", "STOP")]


def test_the_state_is_unknown_after_the_pipe_was_full(tmp_path: Path, keepalived: int) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)) as notices:
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(keepalived, line("watch", "MASTER"))
        found = notices.read()
        assert found == [("watch", UNKNOWN)]
        notices.keep(found)
        assert notices.last() == [("watch", UNKNOWN)]
        # The next change arrives as usual.
        os.write(keepalived, line("watch", "BACKUP"))
        assert notices.read() == [("watch", "BACKUP")]


def test_other_lines_are_ignored_and_leave_no_file(tmp_path: Path, keepalived: int) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)) as notices:
        os.write(keepalived, b'GROUP "all" MASTER 100\nINSTANCE "../x" MASTER 100\nINSTANCE "a b" MASTER 1\nnonsense\n')
        notices.keep(notices.read())
        assert notices.last() == []
        assert [path.name for path in tmp_path.iterdir()] == [FIFO]


def test_only_the_owner_may_write_to_the_fifo(tmp_path: Path) -> None:
    with contextlib.closing(VrrpFifo(tmp_path)):
        assert (tmp_path / FIFO).stat().st_mode & 0o777 == 0o600


def test_a_state_that_could_not_be_saved_is_unknown_after_a_restart(tmp_path, monkeypatch) -> None:
    fifo = VrrpFifo(tmp_path)
    fifo.keep([("write", "MASTER"), ("watch", "MASTER")])
    monkeypatch.setattr(f"{VrrpFifo.__module__}.write", lambda _path, text: Path("/dev/full").write_text(text))
    with pytest.raises(OSError, match="No space"):
        fifo.keep([("write", "BACKUP"), ("watch", "BACKUP")])
    fifo.close()
    assert fifo.last() == []

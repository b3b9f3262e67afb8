# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds, watches and stops the processes of the local PostgreSQL, without a connection."""

from __future__ import annotations

import contextlib
import os
import select
import signal
import time
from collections.abc import Callable, Collection
from dataclasses import dataclass
from pathlib import Path

from ...common.errors import PghaError
from ...common.system.proc import pids, send_signal, stat_of, text_of
from ...common.wait import wait_until
from ..shutdown import Shutdown, has_shutdown_checkpoint

NAMES = frozenset({"postgres", "postmaster"})
QUIT_SECONDS, KILL_SECONDS = 5.0, 10.0
SUBSCRIBES = Path("/run/pgha-node/subscribes")
"""Exists if the primary has an enabled subscription. Its worker outlives a killed postmaster, stops waiting for the
standbys, and confirms to the publisher what only this node has (docs/adr/subscriptions.md)."""


@dataclass(frozen=True)
class Postmaster:
    """The postmaster of a data directory.

    :ivar started: its start time in ticks since boot, which distinguishes processes with a reused PID.
    """

    pid: int
    started: int


def belongs(command: str, groups: str, *, unit: str, data_directory: str) -> bool:
    """Return whether a postgres process belongs to this instance rather than another one on the machine.

    :param command: its NUL-separated command line. Child processes change theirs.
    :param groups: its control groups. An orphaned child is still in the unit's.
    """
    ours = any(unit in line.split("/") for line in groups.split("\n"))
    return ours or data_directory in command.split("\0") or f"--pgdata={data_directory}" in command.split("\0")


def contained(status: str) -> bool:
    """Return from ``/proc/<pid>/status`` whether a process runs in a container on this node.

    A system container can have units with the same names as the host.
    """
    numbers = next((line.split()[1:] for line in status.split("\n") if line.startswith("NSpid:")), [])
    return len(numbers) > 1


def _within(seconds: float, condition: Callable[[], bool]) -> bool:
    with contextlib.suppress(PghaError):
        wait_until(condition, time.monotonic() + seconds, "PostgreSQL has stopped")
        return True
    return False


def require_visible_processes(proc: Path = Path("/proc")) -> None:
    """Refuse to run if other users' processes are hidden: a running primary would count as stopped, and be replaced.

    :raises PghaError: they are hidden.
    """
    if not text_of(proc / "1" / "stat"):
        raise PghaError(
            "pgha-agent cannot see the processes of other users: /proc is mounted with hidepid.",
            next_step="run the deploy playbook, which grants the access",
        )


class Processes:
    """Those of one data directory, which is their working directory.

    :param unit: for a user who can inspect neither them nor the directory, their systemd unit.
    :param pid_file: for such a user, the world-readable one (``external_pid_file``).
    """

    def __init__(self, data: Path, unit: str = "", pid_file: Path | None = None, proc: Path = Path("/proc")) -> None:
        self._data, self._unit, self._proc = data, unit, proc
        self._pid_path = pid_file or data / "postmaster.pid"

    def _read(self, pid: int, name: str) -> str:
        return text_of(self._proc / f"{pid}/{name}")

    def includes(self, pid: int) -> bool | None:
        """Return whether a process is one of them; None for a PostgreSQL that cannot be inspected.

        A PID file survives a crash, and PIDs are reused.
        """
        try:
            if (self._proc / f"{pid}/comm").read_text(encoding="utf-8", errors="replace").strip() not in NAMES:
                return False
            return self._is_in_unit(pid) if self._unit else self._is_in_directory(pid)
        except (FileNotFoundError, ProcessLookupError):
            return False
        except PermissionError:
            return None

    def _is_in_directory(self, pid: int) -> bool:
        link, real = self._proc / f"{pid}/cwd", os.path.realpath(self._data)
        if str(link.readlink()) not in (real, f"{real} (deleted)"):
            return False
        return not contained(self._read(pid, "status")) or link.samefile(real)

    def _is_in_unit(self, pid: int) -> bool:
        # A zombie has already exited.
        if self.state(pid) in ("", "Z") or contained(self._read(pid, "status")):
            return False
        return belongs(self.title(pid), self._read(pid, "cgroup"), unit=self._unit, data_directory=str(self._data))

    def state(self, pid: int) -> str:
        """Return the kernel's letter for the state of a process; empty when it is gone."""
        stat = stat_of(pid, self._proc)
        return stat.state if stat else ""

    def title(self, pid: int) -> str:
        """Return the command line of a process, in which a child of the postmaster says what it does."""
        return self._read(pid, "cmdline")

    def all(self) -> list[int]:
        """Return every process, including orphans and a manually started server."""
        return [pid for pid in pids(self._proc) if self.includes(pid)]

    def _pid_file(self) -> list[str]:
        return [line.strip() for line in text_of(self._pid_path).split("\n")]

    def postmaster(self) -> int | None:
        """Return the postmaster; None if there is none. A running server must never be reported as stopped."""
        try:
            first = self._pid_path.read_bytes().partition(b"\n")[0].strip()
        except (FileNotFoundError, NotADirectoryError):
            return None
        except OSError as error:
            if isinstance(error, PermissionError) and not self._unit:
                raise
            return next((pid for pid in self.all() if not self.title(pid).startswith("postgres: ")), None)
        return int(first) if first.isdigit() and self.includes(int(first)) is not False else None

    def identify(self) -> Postmaster | None:
        """Return the postmaster in a form that no later one can have."""
        pid = self.postmaster()
        return Postmaster(pid, stat.started) if pid and (stat := stat_of(pid, self._proc)) else None

    def has_crashed(self, pid: int) -> bool:
        """Return that of a postmaster that has exited. Even an immediate shutdown removes the PID file first."""
        return self._pid_file()[0] == str(pid)

    def has_pid_file(self) -> bool:
        """Return whether a postmaster runs or has crashed."""
        return self._pid_file()[0].isdigit()

    def has_single_user(self) -> bool:
        """Return whether a backend runs in single-user mode, which writes a negative PID."""
        first = self._pid_file()[0]
        return first.startswith("-") and first[1:].isdigit() and self.includes(int(first[1:])) is not False

    def status(self) -> str:
        """Return ``starting``, ``standby``, ``ready`` or ``stopping``; empty at the very beginning."""
        return "".join(self._pid_file()[7:8])

    def started_at(self) -> float:
        """Return when the postmaster started, in whole seconds of the wall clock."""
        text = "".join(self._pid_file()[2:3])
        return float(text) if text.isdigit() else 0.0

    def has_receiver(self) -> bool:
        """Return whether a WAL receiver runs."""
        return any("walreceiver" in self.title(pid) for pid in self.all())

    def is_standby(self) -> bool:
        """Return whether a running server is in recovery: a promotion removes the file before it accepts writes."""
        return (self._data / "standby.signal").exists()

    def was_shut_down(self) -> bool:
        """Return whether a stopped server has written its shutdown checkpoint."""
        with contextlib.suppress(OSError):
            return has_shutdown_checkpoint(self._data)
        return False

    def only_archives(self) -> bool:
        """Return whether a primary has shut down, apart from archiving its last WAL. It can take no commit."""
        return self.status() in ("stopping", "") and self.was_shut_down()

    def reload(self) -> None:
        """Make the server read its configuration."""
        if pid := self.postmaster():
            send_signal(pid, signal.SIGHUP)

    def shut_down(self, seconds: float, spared: Collection[int] | None) -> None:
        """Try a fast shutdown.

        :param spared: the WAL senders of the standbys. If they are known, other clients cannot delay the shutdown.
        """
        if (pid := self.postmaster()) is None:
            return
        shutdown = Shutdown(self._data, spared or ())
        supervised = spared is not None and shutdown.spared_are_running()

        def stopped() -> bool:
            if supervised:
                shutdown.step()
            return not shutdown.runs()

        send_signal(pid, signal.SIGINT)
        _within(seconds, stopped)

    def kill(self, *, hung: bool = False) -> bool:
        """End whatever still runs; return whether nothing is left.

        A backend in a long computation does not notice the death of its postmaster, and would block the next start.

        :param hung: the postmaster would not act on a signal.
        """
        if not hung and (pid := self.postmaster()):
            send_signal(pid, signal.SIGQUIT)
            _within(QUIT_SECONDS, lambda: self.postmaster() is None)
        return _within(KILL_SECONDS, lambda: not self.signal_all(signal.SIGKILL))

    def signal_all(self, number: signal.Signals) -> list[int]:
        """Signal every process, and return them. The postmaster is last, so that no apply worker outlives it."""
        found = self.all()
        parents = {stat.parent for pid in found if (stat := stat_of(pid, self._proc))}
        for pid in sorted(found, key=lambda pid: pid in parents):
            send_signal(pid, number)
        return found


class ExitWatcher:
    """Holds a pidfd, which becomes readable when its process exits, and is immune to PID reuse."""

    def __init__(self) -> None:
        self.followed: Postmaster | None = None
        self._handles: list[int] = []

    def handles(self) -> list[int]:
        """Return the pidfd, if there is one."""
        return self._handles

    def follow(self, pid: int | None) -> None:
        """Watch this process from now on."""
        while self._handles:
            os.close(self._handles.pop())
        with contextlib.suppress(OSError):
            self._handles = [os.pidfd_open(pid)] if pid else []

    def postmaster(self, processes: Processes) -> Postmaster | None:
        """Return the postmaster, and watch it. While the watched one is alive, there cannot be another."""
        if not self._handles or select.select(self._handles, [], [], 0)[0]:
            self.followed = found = processes.identify()
            self.follow(found.pid if found else None)
            if found and processes.identify() != found:
                # It exited meanwhile, and the watched process may be another one that reused its PID.
                self.follow(None)
        return self.followed

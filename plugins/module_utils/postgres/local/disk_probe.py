# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk probe, which also works on a standby: one small synchronous write to each file system, again and again.

PostgreSQL waits for a hung disk without an error, and answers queries from memory.
"""

from __future__ import annotations

import contextlib
import errno
import json
import math
import os
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ...common.settings_file import known_fields
from ...common.system.proc import text_of
from ...common.unknown import Unknown
from ...runtime import records
from ...runtime.loop import Worker
from ..disk_space import data_places, mounts_of
from .write_probe import LATE_SECONDS, WriteResult

PUBLISHED = Path("/run/pgha-node/disks.json")
PROBE_SECONDS, SEARCH_SECONDS, STALE_SECONDS = 2.0, 4.0, 5.0
HANG_SECONDS = 60.0
"""For a file system whose progress cannot be seen. A busy disk may need half of this during a checkpoint."""
FULL_BYTES = 2**20
FAILURES = (errno.EIO, errno.EROFS, errno.ENOSPC, errno.EDQUOT, errno.ESTALE, errno.EUCLEAN)


@dataclass(frozen=True)
class Disk:
    """One file system.

    :ivar has_data: it holds PostgreSQL's data or WAL, and not only state and logs.
    :ivar stalled_since: its last progress, on the monotonic clock, while a write is late.
    :ivar counted: the kernel counts the completed writes of its device, so a stall is not just a long queue.
    """

    mount: str
    has_data: bool
    error: str = ""
    stalled_since: float | None = None
    counted: bool = False

    def stalled_for(self, now: float) -> float:
        """Return the seconds without progress; 0 if no write is late."""
        return 0.0 if self.stalled_since is None else now - self.stalled_since

    def hangs(self, now: float) -> bool:
        """Return whether it is stalled, and cannot be merely busy."""
        return self.stalled_for(now) > (0 if self.counted else HANG_SECONDS)

    def describe(self, node: str, now: float) -> str:
        """Name its trouble."""
        what = f"fail: {self.error}" if self.error else f"have hung for {self.stalled_for(now):.0f} s"
        return f"writes to {self.mount} on {node} {what}"


def are_sound(disks: Iterable[Disk]) -> bool:
    """Return whether this node is a better place for the primary than a sick one."""
    return not any(disk.stalled_since is not None or (disk.error and disk.has_data) for disk in disks)


def write_result(disks: Iterable[Disk], node: str, now: float) -> WriteResult:
    """Return whether a primary can write."""
    for disk in disks:
        if disk.has_data and (disk.error or disk.hangs(now)):
            return WriteResult(False, disk.describe(node, now), stalled_for=0 if disk.error else disk.stalled_for(now))
    return WriteResult(True)


def publish(disks: Iterable[Disk], path: Path) -> None:
    """Pass the results to pgha-agent, which may not enter the data directory."""
    records.publish(path, json.dumps({"at": time.monotonic(), "disks": list(map(vars, disks))}))


def published(path: Path = PUBLISHED) -> list[Disk]:
    """Return them. Without current ones, only the write probe and the state file show a sick disk."""
    found = records.read_object(path)
    if isinstance(found, Unknown) or time.monotonic() - found["at"] > STALE_SECONDS:
        return []
    return [Disk(**known_fields(Disk, disk)) for disk in found["disks"]]


class _Probe:
    """Changes the timestamp of a directory, which needs no space."""

    def __init__(self, directory: Path, disk: Disk) -> None:
        device = directory.stat().st_dev
        self._directory, self._disk = directory, disk
        self._statistics = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
        self._asked_at, self._error, self._writes = math.inf, "", list[str]()
        self._advanced_at = self._counted_at = time.monotonic()
        self.worker = Worker("disk", self._step)
        self.worker.start()

    def _write(self) -> None:
        descriptor = os.open(self._directory, os.O_RDONLY)
        try:
            os.utime(descriptor)
            os.fsync(descriptor)
            usage = os.statvfs(descriptor)
        finally:
            os.close(descriptor)
        if (usage.f_blocks and usage.f_bavail * usage.f_frsize < FULL_BYTES) or (usage.f_files and not usage.f_favail):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    def _step(self) -> float:
        self._asked_at, error = time.monotonic(), ""
        try:
            self._write()
        except OSError as failed:
            error = str(failed.strerror) if failed.errno in FAILURES else ""
        self._asked_at, self._advanced_at, self._error = math.inf, time.monotonic(), error
        return PROBE_SECONDS

    def read(self) -> Disk:
        now, writes = time.monotonic(), text_of(self._statistics).split()[4:5]
        if writes != self._writes:
            self._writes, self._advanced_at = writes, max(self._counted_at, self._advanced_at)
        self._counted_at, late = now, now - max(self._asked_at, self._advanced_at) > LATE_SECONDS
        since = self._advanced_at if late else None
        # The count stays 0 where the statistics are turned off.
        return replace(self._disk, error=self._error, stalled_since=since, counted=writes not in ([], ["0"]))


class DiskWatch:
    """Probes each file system in a thread of its own.

    :param data: returns the data directory; None while it is not to be probed.
    :param others: the directories of state and logs.
    :param runs: returns whether PostgreSQL runs, so that its files must be there.
    """

    def __init__(
        self, data: Callable[[], Path | None], others: Sequence[Path] = (), runs: Callable[[], bool] = lambda: False
    ) -> None:
        self._data, self._others, self._runs = data, others, runs
        self._probes: dict[tuple[Path, Disk], _Probe] = {}
        self._removed: list[Disk] = []
        self.worker = Worker("disks", self._search)

    def _search(self) -> float:
        data, probes = self._data(), {}
        places = data_places(data) if data else []
        for mount, directory in mounts_of([*places, *self._others]).items():
            key = directory, Disk(str(mount), directory in places)
            with contextlib.suppress(OSError):
                probes[key] = self._probes.get(key) or _Probe(*key)
        before, self._probes = self._probes, probes
        for key in before.keys() - probes.keys():
            before[key].worker.stop()
        removed = data and self._runs() and not os.access(data / "global" / "pg_control", os.F_OK)
        self._removed = [Disk(str(data), True, "global/pg_control is gone")] if removed else []
        return SEARCH_SECONDS

    def read(self) -> list[Disk]:
        """Return the state of each, without blocking. Call it about once a second."""
        return [*(probe.read() for probe in self._probes.values()), *self._removed]

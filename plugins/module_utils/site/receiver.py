# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receives WAL with pg_receivewal while an apply delay keeps PostgreSQL from doing so.

PostgreSQL starts a WAL receiver only when it has replayed all that it has, which after a broken stream or a restart
takes as long as the delay. pg_receivewal writes into a directory of its own, because recycled segments would mislead
it. Each file there is a hard link of one in pg_wal, so whatever reads pg_wal finds all that has arrived.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import shutil
import signal
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..common.files import sync
from ..common.system.proc import send_signal, text_of
from ..common.system.users import acting_as
from ..common.wait import wait_until
from ..postgres.conninfo import connection_string
from ..postgres.session import options, pinned
from ..postgres.wal.wal_files import is_written, last_written, segment_name
from . import received
from .config import SiteConfig

CONNECTED_SECONDS = 2.0
"""It exits sooner if the source refuses the stream."""
KEEPALIVE = {"keepalives_idle": 5, "keepalives_interval": 3, "tcp_user_timeout": 10000}
"""It has no timeout of its own."""


class Receiver:
    """That process. pgha-site starts it, and any holder of the state's lock may stop it."""

    def __init__(self, config: SiteConfig) -> None:
        self._config, self._record = config, config.file("receiver")
        self._child: subprocess.Popen[bytes] | None = None

    @property
    def _directory(self) -> Path:
        return self._config.data / "pg_wal" / "pgha-received"

    def _process(self) -> tuple[int, float, str] | None:
        """Return its PID, its start on the monotonic clock and its upstream, if it runs."""
        if self._child:
            self._child.poll()
        with contextlib.suppress(OSError, ValueError):
            pid, started, host = text_of(self._record).split(maxsplit=2)
            if Path(f"/proc/{pid}/cwd").samefile(self._directory):
                return int(pid), float(started), host
        return None

    def runs(self) -> bool:
        """Return whether it does."""
        return self._process() is not None

    def sender(self) -> str:
        """Return the host that it streams from; empty if it does not."""
        process = self._process()
        return process[2] if process and time.monotonic() - process[1] >= CONNECTED_SECONDS else ""

    def start(self, login: Mapping[str, Any], slot: str) -> None:
        """Stream from the start of the last segment, which is overwritten with the same bytes."""
        self.stop()
        config, directory = self._config, self._directory
        wal, size = received.extent(config), received.control(config).segment_bytes
        last = last_written(directory.parent, wal.history, wal.end, size)
        segment = directory.parent / segment_name(last.timeline, last.lsn, size)
        with acting_as(config.instance.owner):
            directory.mkdir(mode=0o700)
            partial = directory / f"{segment.name}.partial"
            if is_written(segment, size):
                partial.hardlink_to(segment)
            else:
                partial.touch(0o600)
        login = {**login, **KEEPALIVE, "options": f"{options(pinned())} {login['options']}"}
        argv = [config.instance.program("pg_receivewal"), "--directory=.", f"--dbname={connection_string(login)}"]
        argv += ["--no-loop", "--no-password", "--synchronous", "--status-interval=3"]
        if slot:
            argv.append(f"--slot={slot}")
        owner = pwd.getpwnam(config.instance.owner)
        user: dict[str, Any] = {"user": owner.pw_uid, "group": owner.pw_gid, "extra_groups": []}
        # PostgreSQL's user can replace the file with a link.
        with os.fdopen(os.open(config.instance.log_file, os.O_WRONLY | os.O_APPEND | os.O_NOFOLLOW), "ab") as log:
            self._child = subprocess.Popen(argv, cwd=directory, stdout=log, stderr=log, env={}, **user)
        try:
            self._record.write_text(f"{self._child.pid} {time.monotonic()} {login['host']}", encoding="utf-8")
        except OSError:
            self._child.kill()
            raise

    def publish(self) -> None:
        """Link what has arrived into pg_wal."""
        files = sorted(self._directory.glob("[0-9A-F]" * 8 + "*"))
        for file in (file for file in files if file.suffix != ".tmp"):
            place, partial = file.parents[1] / file.name.removesuffix(".partial"), file.suffix == ".partial"
            # pg_receivewal renames a segment when it is complete.
            with contextlib.suppress(FileNotFoundError), acting_as(self._config.instance.owner):
                size = file.stat().st_size
                if not (place.exists() and place.samefile(file)):
                    if partial and (is_written(place, size) or not is_written(file, size)):
                        continue
                    (draft := file.with_name("link")).unlink(missing_ok=True)
                    draft.hardlink_to(file)
                    draft.replace(place)
                    sync(place.parent)
                # It has chosen where to begin once there is a later file.
                if file != files[-1]:
                    file.unlink()

    def stop(self) -> None:
        """End it, and keep what it has received."""
        if process := self._process():
            send_signal(process[0], signal.SIGKILL)
            wait_until(lambda: not self.runs(), time.monotonic() + 60, "pg_receivewal has ended", 0.01)
        if self._directory.exists():
            self.publish()
            with acting_as(self._config.instance.owner):
                shutil.rmtree(self._directory)

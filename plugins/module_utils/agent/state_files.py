# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that outlive the agent's process: the state record, the session counter, the boot ID and the flags.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
import uuid
from collections.abc import Callable
from dataclasses import fields
from pathlib import Path

from ..common.errors import PghaError
from ..common.files import sync
from ..common.wait import wait_until
from .core.model import Role, StateRecord
from .core.serialization import json_key, to_json_fields

ADDED_IN_FORMAT_2 = ("forced", "was_primary", "may_rejoin")
ADDED_IN_FORMAT_10 = {"store": "", "admission": 0}
KERNEL_BOOT = Path("/proc/sys/kernel/random/boot_id")


def write(path: Path, text: str) -> None:
    """Replace a file atomically. The new content is durable when this returns."""
    temporary = path.with_name(f".{path.name}.new")
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o640)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)
    sync(path.parent)


def load_record(path: Path) -> StateRecord:
    """Read the state file. Without one, the node has no term and the role ``out``."""
    try:
        text = path.read_text(encoding="utf-8")
    except FileNotFoundError:
        return StateRecord()
    try:
        values = {**dict.fromkeys(ADDED_IN_FORMAT_2, False), **ADDED_IN_FORMAT_10, **json.loads(text)}
        known = {one.name: values[json_key(one.name)] for one in fields(StateRecord)}
        return StateRecord(**{**known, "role": Role(known["role"])})
    except (ValueError, KeyError, TypeError) as error:
        raise PghaError(
            f"The pgha-agent state file {path} cannot be read: {error}.",
            expected="a file written by pgha-agent",
            next_step="keep a copy of the file, and make this node a standby again with rebuild_standby.yml",
        ) from error


def store_record(path: Path, record: StateRecord) -> None:
    """Write the state file. A power cut leaves either the old record or the new one."""
    write(path, json.dumps(to_json_fields(record)))


def next_session(directory: Path, clock: Callable[[], float] = time.time) -> int:
    """Return a number higher than at any earlier start of the agent. It is durable when this returns.

    The counter starts from the Unix time, because the peer rejects a session number lower than one it has seen, even
    from a node whose disk was replaced. A reused number would allow a replay of old heartbeats, so an unreadable
    counter is an error and is not reset.
    """
    path = directory / "session"
    try:
        last = int(path.read_text(encoding="utf-8"))
    except FileNotFoundError:
        last = 0
    except ValueError as error:
        raise PghaError(
            f"The pgha-agent session counter {path} does not contain a number.",
            next_step="write a number into it that is higher than the last session= in journalctl -u pgha-agent",
        ) from error
    number = max(last + 1, int(clock()))
    try:
        write(path, f"{number}\n")
    except OSError:
        # The disk is full or broken. Without an agent the VIPs are removed, so use the clock as the counter and
        # make sure that the next start falls in a later second.
        if int(clock()) <= last:
            raise
        wait_until(lambda: int(clock()) > number, time.monotonic() + 2.0, "the next second", 0.05)
    return number


def boot_id(run_directory: Path, kernel: Path = KERNEL_BOOT) -> str:
    """Return a unique identifier of this boot.

    The kernel's boot ID is not enough: a restarted system container keeps the kernel but loses its memory. It also
    loses the content of ``/run``.
    """
    path = run_directory / "boot"
    try:
        random_part = path.read_text(encoding="utf-8").strip()
    except FileNotFoundError:
        random_part = uuid.uuid4().hex
        write(path, random_part + "\n")
    return f"{kernel.read_text(encoding='utf-8').strip()}/{random_part}"


class Flag:
    """A flag, such as the pause, that is stored as a file and so survives restarts and reboots."""

    def __init__(self, directory: Path, name: str) -> None:
        self._path = directory / name
        self.on = self._path.exists()

    def set(self, on: bool) -> None:
        """Set or clear the flag."""
        if on:
            write(self._path, "")
        else:
            with contextlib.suppress(FileNotFoundError):
                self._path.unlink()
                sync(self._path.parent)
        self.on = on

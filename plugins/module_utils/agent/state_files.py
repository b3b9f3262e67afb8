# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that outlive the agent's process: the state record, the session counter and the boot ID."""

from __future__ import annotations

import contextlib
import json
import shutil
import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass, fields
from pathlib import Path

from ..common.errors import PghaError
from ..common.unknown import Unknown
from ..common.wait import wait_until
from ..migrations.agent_files import completed_record
from ..runtime.records import read_object, typed_like, write
from ..runtime.reserve import keep_spare
from .core.model import Role, StateRecord
from .core.serialization import json_key, to_json_fields

ELECTION = "election"
"""The subdirectory of what a node stores only while the cluster elects its primary."""
KERNEL_BOOT = Path("/proc/sys/kernel/random/boot_id")


@dataclass(frozen=True)
class Stored:
    """A state file.

    :ivar owner: the cluster and the node that wrote it; empty up to release 0.3.0.
    """

    record: StateRecord
    owner: str


def load_record(path: Path) -> Stored | Unknown:
    """Read a state file."""
    values = read_object(path)
    if isinstance(values, Unknown):
        return values
    values = completed_record(values)
    known = {one.name: values.get(json_key(one.name)) for one in fields(StateRecord)}
    role = next((role for role in Role if role == known["role"]), None)
    record = typed_like(StateRecord(), {**known, "role": role}, path)
    return record if isinstance(record, Unknown) else Stored(record, str(values.get("owner", "")))


def store_record(path: Path, record: StateRecord, owner: str, copy: Path | None = None) -> None:
    """Write a state file."""
    write(path, json.dumps({**to_json_fields(record), "owner": owner}), copy=copy)


def current_record(stored: Stored | Unknown, copy: Stored | Unknown, owner: str) -> StateRecord | Unknown:
    """Choose between the state file and the copy of what the agent last wrote in this boot."""
    if isinstance(stored, Stored) and not stored.owner:
        # Releases up to 0.3.0 write no owner and do not update the copy, so this file is the newer of the two.
        return stored.record
    if isinstance(copy, Stored):
        return copy.record
    if isinstance(stored, Unknown):
        return stored
    return stored.record if stored.owner == owner else Unknown(f"the state file belongs to {stored.owner}")


class RecordFile:
    """The state file and its copy."""

    def __init__(self, state_directory: Path, run_directory: Path, owner: str) -> None:
        self.path, self._copy, self._owner = state_directory / "record.json", run_directory / "record.json", owner

    def recover(self) -> StateRecord | Unknown:
        """Return the record to start with, and repair the files."""
        keep_spare(self.path)
        if not self.path.exists():
            # A restore and the demotion of a site remove the file in order to end the term.
            self._copy.unlink(missing_ok=True)
        record = current_record(load_record(self.path), load_record(self._copy), self._owner)
        if isinstance(record, StateRecord):
            # A full disk must not prevent the start.
            with contextlib.suppress(OSError):
                self.store(record)
        return record

    def store(self, record: StateRecord) -> None:
        """Write both."""
        store_record(self.path, record, self._owner, self._copy)


def forget_election(*directories: str) -> None:
    """Remove the record of the elections, which a pair does not keep current, and which ends with the state file."""
    for directory in directories:
        if (place := Path(directory, ELECTION)).exists():
            shutil.rmtree(place)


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

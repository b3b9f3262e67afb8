# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that the actions of the resource agent share with pgha-guard."""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Callable
from pathlib import Path

from ..common.files import file_lock
from ..common.system.proc import text_of
from ..common.unknown import Unknown
from ..migrations.ocf_files import newest_record
from ..postgres.instance import Instance
from ..postgres.local.processes import Processes
from ..quorum.decide import may_be_primary
from ..quorum.model import Record
from ..quorum.serialization import read_record, record_text
from ..runtime import records
from ..runtime.reserve import keep_spare
from .requests import DEMOTED, FENCED
from .settings import REQUIRED, Settings, parameters_of


class Store:
    """The durable record, and the state of this boot.

    That state includes a copy of the record, so until the next boot nothing is forgotten if the file is removed,
    damaged or replaced.

    :ivar socket: where pgha-guard takes requests.
    :ivar hangs: exists while pgha-guard finds PostgreSQL sick, and holds the cause.
    :ivar fenced: the last node that pgha-guard has had fenced for being sick, and the cause.
    :ivar demoted: exists from a demotion until PostgreSQL is started as a standby or stopped.
    :ivar restarting: the next monitor is to start the stopped primary again, as a primary.
    :ivar senders: the WAL senders of the cluster's standbys.
    :ivar heartbeat: when Corosync last confirmed this node's quorum.
    """

    def __init__(self, settings: Settings) -> None:
        self._run, self._record = Path(settings.run_directory), Path(settings.record_directory, "record.json")
        self._token, self._instance = self._run / "token", self._run / "instance.json"
        self.socket, self.hangs, self.demoted = self._run / "socket", self._run / "hangs", self._run / DEMOTED
        self.senders, self.heartbeat = self._run / "senders", self._run / "heartbeat"
        self.fenced, self.restarting = self._run / FENCED, self._run / "restarting"
        self._copy, self._node = self._run / "record.json", f"{settings.name} {settings.addresses.get(settings.name)}"
        self._settings, self._subscribes = settings, Path(settings.subscribes_file)

    def prepare(self) -> None:
        """Create the directories."""
        for directory in (self._run, self._record.parent):
            directory.mkdir(mode=0o700, exist_ok=True)

    def locked(self) -> contextlib.AbstractContextManager[None]:
        """Exclude the other writers of the record, the token and PostgreSQL's files."""
        self.prepare()
        return file_lock(self._run / "lock")

    def read(self) -> Record | Unknown:
        """Read the record."""
        copy, text = read_record(text_of(self._copy)), text_of(self._record)
        if isinstance(copy, Unknown):
            return read_record(text, self._node)
        return newest_record(copy, text)

    def record(self) -> Record:
        """Return the record. An unknown one is that of a new node, which has no vote and changes no setting."""
        record = self.read()
        return Record() if isinstance(record, Unknown) else record

    def write(self, record: Record) -> None:
        """Store the record durably. The caller holds the lock."""
        records.write(self._record, record_text(record, self._node), 0o600)
        if self._copy.exists():
            records.write_copy(self._copy, record_text(record), 0o600)

    def repair(self) -> bool:
        """Make the file and its copy agree; return whether the file did not hold the record.

        Only pgha-guard creates the copy, because that of release 0.3.0 would not keep it current.
        """
        with self.locked():
            record, text = self.read(), text_of(self._record)
            if isinstance(record, Unknown):
                return False
            if read_record(text_of(self._copy)) != record:
                records.write_copy(self._copy, record_text(record), 0o600)
            keep_spare(self._record)
            if wrong := read_record(text, self._node) != record:
                self.write(record)
        return wrong

    def update(self, change: Callable[[Record], Record], *, check: bool = False) -> bool:
        """Change the record; return whether it differs, or in check mode whether it would."""
        if check:
            return change(before := self.record()) != before
        with self.locked():
            before = self.record()
            if (after := change(before)) != before:
                self.write(after)
        return after != before

    def token(self) -> str:
        """Return the token of the current run of PostgreSQL; empty if Pacemaker has not started it."""
        return text_of(self._token)

    def renew_token(self, prefix: str = "") -> None:
        """Begin a new run, which no primary has admitted.

        :param prefix: identifies the run of Pacemaker; by default as before.
        """
        records.publish(self._token, f"{prefix or self.token().partition('.')[0]}.{os.urandom(6).hex()}")

    def drop_token(self) -> None:
        """End the run."""
        self._token.unlink(missing_ok=True)

    def restarts_in_place(self, processes: Processes) -> bool:
        """Return whether the next monitor is to start this primary again if its postmaster dies.

        A subscription may then have confirmed rows that no standby has. See docs/adr/subscriptions.md.
        """
        runs = self._subscribes.exists() and bool(self.token()) and processes.has_pid_file()
        return runs and not processes.is_standby() and may_be_primary(self.record(), self._settings.name)

    def instance(self) -> Instance | None:
        """Return the PostgreSQL of the last action; None before Pacemaker's first probe."""
        with contextlib.suppress(ValueError, TypeError):
            parameters = dict(json.loads(text_of(self._instance)))
            if parameters.keys() >= set(REQUIRED):
                return self._settings.instance(parameters)
        return None

    def set_instance(self, instance: Instance) -> None:
        """Tell pgha-guard where PostgreSQL is."""
        if self.instance() != instance:
            records.publish(self._instance, json.dumps(parameters_of(instance)))

    def sender_pids(self) -> list[int] | None:
        """Return the processes that a shutdown must spare; None if they are not known."""
        with contextlib.suppress(ValueError, TypeError):
            return [int(pid) for pid in json.loads(text_of(self.senders))]
        return None

    def set_sender_pids(self, pids: list[int]) -> None:
        """Store them."""
        if self.sender_pids() != pids:
            records.publish(self.senders, json.dumps(pids))

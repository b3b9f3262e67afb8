# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node's role and term in the agent's state file, and the commands that change them.

With an election, that file only says whether the data is a verified copy, and follows the election's own record. A pair
can therefore take over from it, and the reverse.
"""

from __future__ import annotations

import threading
import time
from dataclasses import replace
from pathlib import Path

from ...common.errors import PghaError
from ...common.unknown import Unknown
from ...quorum import decide, election
from ...quorum.model import Configuration, Data, Observation, Postgres, Quorum, Record
from ...runtime import records, site_state
from ..config import Config
from ..core.model import Role, StateRecord
from ..state_files import ELECTION, RecordFile, forget_election
from .conduct import View
from .server import Server

STATUS = "run the status playbook"


def _next_term(view: View, standing: StateRecord) -> int:
    """A lost node may have been forced too, from the same term. The clock lets the later decision win."""
    terms = [standing.term, view.o.record.term, *(beat.report.record.term for beat in view.last.values())]
    return max(*terms, view.o.ledger.term if view.o.ledger else 0, int(time.time()))


def adoption(view: View, standing: StateRecord, boot: str) -> Record | None:
    """Return the first record of the running primary of a pair, once no other node can still take over as its peer."""
    o = view.o
    leads = o.own.postgres is Postgres.PRIMARY and (standing.role, standing.boot) == (Role.PRIMARY, boot)
    others = [beat for beat in view.fresh.values() if beat.role != Role.PRIMARY and beat.term <= standing.term]
    in_effect = Quorum.of(o.setting, o.policy.nodes)
    if o.config.term or not (leads and o.start) or len(others) < len(view.silences) or isinstance(in_effect, Unknown):
        return None
    config = Configuration(_next_term(view, standing) + 1, primary=o.name, start=o.start)
    return election.adopted(o.record, config, in_effect)


class Standing:
    """The state file. Any thread may call the methods.

    :ivar record: its content.
    :ivar boot: identifies the current boot.
    """

    def __init__(self, config: Config, boot: str) -> None:
        directories = config.state_directory, config.run_directory
        self._file = RecordFile(Path(directories[0]), Path(directories[1]), f"{config.cluster}/{config.name}")
        self._name, self.boot, self._lock = config.name, boot, threading.RLock()
        found = self._file.recover()
        if not self._file.path.exists():
            forget_election(*directories)
        self.record = StateRecord() if isinstance(found, Unknown) else found
        self._from_pair = not self.is_out and not Path(config.state_directory, ELECTION).exists()

    def prepare(self, server: Server) -> None:
        """A node of a pair has never voted, unlike one that has lost its record."""
        server.store.prepare()
        if self._from_pair:
            server.store.update(lambda _record: Record(data=Data.REBUILT))

    @property
    def is_out(self) -> bool:
        """Whether PostgreSQL must not be started."""
        return self.record.role is Role.OUT

    def seen_with(self, o: Observation) -> StateRecord:
        """Return the record for others. A node that is locked out is out, unless an election needs it."""
        if self.is_out or decide.may_run(o):
            return self.record
        proven = not decide.doubt(o.record)
        return StateRecord(o.config.term or self.record.term, Role.OUT, self.boot, was_primary=True, may_rejoin=proven)

    def _save(self, record: StateRecord) -> None:
        if record != self.record:
            self._file.store(record)
            self.record = record

    def follow(self, o: Observation, server: Server) -> None:
        """Take the role and the term from the election."""
        server.store.repair()
        with self._lock:
            config = o.config
            if self.is_out or not config.start or server.store.record() != o.record:
                return
            if config.primary != o.name:
                self._save(StateRecord(config.term, Role.STANDBY, self.boot))
            elif o.own.postgres is Postgres.PRIMARY:
                self._save(StateRecord(config.term, Role.PRIMARY, self.boot, sync_required=o.record.enforced.waits))

    def _force(self, view: View, server: Server) -> None:
        site_state.refuse_start()
        if others := [name for name, beat in view.fresh.items() if beat.report.postgres is Postgres.PRIMARY]:
            raise PghaError(f"{others[0]} is the primary, and its pgha-agent responds.", next_step="run switchover.yml")
        term = _next_term(view, self.record)
        server.store.update(lambda record: election.forced(record, self._name, term))
        self._save(StateRecord(server.store.record().term, Role.PRIMARY, self.boot, forced=True))

    def init(self, view: View, server: Server) -> None:
        """Begin the first term of a new or restored cluster."""
        with self._lock:
            if self.record.term:
                raise PghaError("This node is already initialised.", next_step=STATUS)
            self._force(view, server)

    def fail_over(self, view: View, server: Server) -> None:
        """Begin a term by the operator's order."""
        with self._lock:
            self._force(view, server)

    def _must_not_lead(self, view: View) -> None:
        o = view.o
        replaced = any(beat.write for beat in view.fresh.values())
        leads = o.config.primary == self._name or (self.record.role is Role.PRIMARY and not o.config.term)
        if leads and not (replaced or self.is_out):
            raise PghaError("This node is the primary.", next_step=STATUS)

    def leave(self, view: View, server: Server, *, automatic: bool) -> None:
        """Declare that the data directory is about to be replaced.

        :param automatic: by the automatic rejoin, which needs the proof that it may again after an interruption.
        """
        with self._lock:
            self._must_not_lead(view)
            seen = self.seen_with(view.o)
            if automatic and seen.role is not Role.OUT:
                raise PghaError("An election needs the data of this node.", next_step=STATUS)
            self._save(seen if automatic else StateRecord(self.record.term, Role.OUT, self.boot))
            server.store.update(decide.rebuilt)

    def join(self, view: View, server: Server) -> None:
        """Declare the data a copy of the primary's."""
        site_state.refuse_start()
        with self._lock:
            self._must_not_lead(view)
            if not (terms := [beat.term for beat in view.fresh.values() if beat.write]):
                raise PghaError("pgha-agent on the primary does not respond.", next_step=STATUS)
            server.store.update(lambda record: replace(decide.rebuilt(record), stray=False))
            records.remove(server.instance.lock)
            self._save(StateRecord(max(terms), Role.STANDBY, self.boot))

    def forget(self, view: View, server: Server, *, stop: bool) -> None:
        """Give up the role for the operator. The data then counts as unverified, and the next step stops a primary."""
        if not stop and view.o.own.postgres is not Postgres.STOPPED:
            raise PghaError(
                "PostgreSQL is running on this node.",
                next_step="if you give up the commits that only this node has: pgha forget --stop",
            )
        with self._lock:
            self._save(StateRecord())
            server.store.update(decide.rebuilt)

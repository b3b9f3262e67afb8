# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One step of pgha-guard or pgha-agent on the local PostgreSQL: observe it, and store and apply a decision."""

from __future__ import annotations

import contextlib
import functools
import logging
import os
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.unknown import Unknown
from ..model.replication import slot_name
from ..postgres.config import start_guard
from ..postgres.instance import Instance
from ..postgres.local import slots
from ..postgres.local.poll import Row
from ..postgres.local.promotion import PROMOTE_RETRY_SECONDS, TERMINATE_BLOCKERS
from ..postgres.local.sync_proof import SettingProof
from ..postgres.local.write_probe import PLAIN_QUERY, WriteProbe
from ..quorum import decide, election
from ..quorum.model import Data, Membership, Observation, Postgres, Quorum, Record, Report
from ..runtime import reserve
from ..runtime.loop import ErrorLog
from . import overtaken
from .conf_files import ConfFiles
from .monitor import Monitor
from .progress import Standbys
from .settings import Settings
from .store import Store

LOG = logging.getLogger("pgha-guard")
PROBE_SECONDS = 5.0
SCAN_AFTER_SECONDS = 2.0
"""A stopped node reads its WAL only if there is no primary after this long, which leaves the CPU to a failover."""


def _describe(record: Record) -> str:
    config = record.config
    quorums = " and ".join(quorum.setting or "no standby" for quorum in config.quorums)
    vote = f", voted for {record.vote} in term {record.term}" if record.vote and record.term > config.term else ""
    admitted = ", ".join(config.admitted) or "none"
    return (
        f"term {config.term}: primary {config.primary}, commits wait for {quorums}, admitted: {admitted}; "
        f"local data {record.data}, of term {record.last_followed}{vote}"
    )


class Node:
    """The local PostgreSQL under the protocol.

    :ivar row: the result of the last poll.
    :ivar postmaster: the postmaster at that time.
    """

    def __init__(
        self,
        settings: Settings,
        instance: Instance,
        runner: Runner,
        clock: Callable[[], float],
        files: tuple[Store, ConfFiles] | None = None,
    ) -> None:
        self.instance, self._settings, self._run, self._clock = instance, settings, runner, clock
        self._store, self._files = files or (Store(settings), ConfFiles(settings, instance))
        self._policy = settings.policy
        self.monitor = Monitor(settings, instance, runner, clock)
        self.row: Row | None = None
        self.postmaster: int | None = None
        self._state, self._changed_at, self._streamed_at, self._asked_at = Postgres.STOPPED, clock(), -1e9, -1e9
        self._proof, self._standbys = SettingProof(), Standbys(clock(), settings.tolerance)
        self._advanced_at = -1e9
        self._served: set[str] = set()
        self._signal: int | None = None
        self._logged = ErrorLog(LOG)

    @functools.cached_property
    def write_probe(self) -> WriteProbe:
        """The probe of a primary. pgha-agent sets its own, which has a database to write to."""
        return WriteProbe(
            (PLAIN_QUERY, ()),
            self.monitor.connect,
            self.is_primary,
            lambda: None,
            slow_seconds=self._settings.hang_seconds,
            interval=PROBE_SECONDS,
        )

    def is_primary(self) -> bool:
        """Return whether it was one at the last poll."""
        return self._state is Postgres.PRIMARY

    def _poll(self, token: str) -> Postgres:
        processes = self.monitor.processes
        postmaster = processes.postmaster()
        if postmaster != self.postmaster:
            self.monitor.close()
            self._files.keep_spares()
            # A file that is older than the postmaster has been in effect since its start.
            file = self._files.synchronous
            unchanged = file.exists() and file.stat().st_mtime < processes.started_at() + 1
            self._proof = SettingProof(waits=unchanged and self._files.has_synchronous())
        self.postmaster, self.row = postmaster, self.monitor.row() if postmaster and token else None
        if postmaster is None:
            state = Postgres.UNMANAGED if processes.has_single_user() else Postgres.STOPPED
        elif not token:
            state = Postgres.UNMANAGED
        else:
            state = (
                Postgres.STANDBY if (self.row.recovering if self.row else processes.is_standby()) else Postgres.PRIMARY
            )
        if state is not self._state:
            self._state, self._changed_at, self._standbys = (
                state,
                self._clock(),
                Standbys(self._clock(), self._settings.tolerance),
            )
            self._proof = SettingProof(waits=self._proof.waits)
        return state

    def _is_detached(self) -> bool:
        if self._state is Postgres.STOPPED:
            return True
        if self._state is not Postgres.STANDBY or not self._files.is_detached():
            return False
        if self.row is None:
            return not self.monitor.processes.has_receiver()
        return self.row.has_no_upstream and self.row.receiver is None

    def _with_wal(self, o: Observation) -> Observation:
        """Add the end of the local WAL, if an election or a change of the primary needs it."""
        elects = not o.primary_runs or decide.is_bound_by_vote(o) or o.own.candidate
        if self._state is Postgres.STOPPED:
            promoting = any(one.candidate for one in o.others.values()) and not decide.is_bound_by_vote(o)
            needed = elects and not promoting and self._clock() - self._changed_at > SCAN_AFTER_SECONDS
        else:
            # The only standby needs no election. One that still receives WAL has a primary that it cannot hear of.
            receives = self._clock() - self._advanced_at < 0.2 and not o.own.candidate
            unopposed = election.is_elected(o) and not o.policy.etcd
            needed = decide.changes_term(o) or decide.is_bound_by_vote(o) or (elects and not receives and not unopposed)
        if not needed or self._state not in (Postgres.STOPPED, Postgres.STANDBY) or not o.config.term:
            return o
        # In this order: the end counts only if it was measured after the last WAL had arrived.
        detached = self._is_detached()
        key = (self.postmaster, self._changed_at, detached, o.record.follows)
        if isinstance(system := self.monitor.system_identifier(), Unknown):
            return replace(o, own=replace(o.own, detached=detached))
        end = self.monitor.end_of_wal(self.row, key)
        o = replace(o, own=replace(o.own, end=end, detached=detached, system=system))
        if decide.changes_term(o) and detached and decide.fits(o) is None:
            return replace(o, on_timeline=self.monitor.is_on_timeline_of(o.config.primary, key))
        return o

    def observe(
        self, others: Mapping[str, Report], membership: Membership, candidate_for: float | None, *, leased: bool
    ) -> Observation:
        """Poll PostgreSQL.

        :param candidate_for: the seconds since a promotion was requested; None if none is.
        :param leased: as in the observation.
        """
        token, record, before = self._store.token(), self._store.record(), self.row
        state, row, now = self._poll(token), self.row, self._clock()
        token = "" if state is Postgres.STOPPED else token
        if row and row.streaming:
            self._streamed_at = now
            if before and before.received != row.received:
                self._advanced_at = now
        elif row is None and state is Postgres.STANDBY and self.monitor.receives_unseen():
            # A failed poll moves no read VIP (S7). The primary drops a standby that does not keep up.
            self._streamed_at = now
        o = Observation(
            self._policy,
            Report(self._settings.name, record, state, token, candidate_for is not None),
            others,
            membership,
            locked=self.instance.lock.exists(),
            candidate_for=candidate_for or 0.0,
            streaming=self._streamed_at >= max(self._changed_at, now - self._settings.tolerance),
            setting=row.setting if row else None,
            leased=leased,
            unpromoted=state is Postgres.STOPPED and self._signal is not None and os.fstat(self._signal).st_nlink > 0,
        )
        if row and isinstance(quorum := decide.quorum(o), Quorum):
            self._proof.observe(row, quorum, self.monitor.checkpointer_has_reloaded)
        if row is None or state is not Postgres.PRIMARY:
            return self._with_wal(o)
        self.write_probe.note_flushed(row.position)
        tokens = {name: others[name].token if name in others else "" for name in self._settings.peers}
        self._store.set_sender_pids([row.senders[name.lower()].pid for name in tokens if row.confirmed(name)])
        needs_start = not record.config.start or record.data is Data.NEW
        if needs_start and isinstance(start := self.monitor.start_of_timeline(), int):
            o = replace(o, start=start)
        return replace(o, proof=self._proof.position, senders=self._standbys.observe(row, tokens, now))

    def _reload(self) -> None:
        if start_guard.PROGRAM.exists() and not start_guard.PERMIT.exists():
            self._run([str(start_guard.PROGRAM), "bind"], timeout=10)
        self.monitor.processes.reload()

    def _configure(self, o: Observation) -> bool:
        """Write PostgreSQL's files; return whether it must reload."""
        files, changed = self._files, False
        if o.own.postgres is Postgres.STANDBY and not election.has_won(o):
            changed = files.set_upstream(upstream := decide.upstream(o))
            if changed:
                LOG.warning("streaming from %s", upstream.name or "no node")
        if o.own.candidate:
            changed |= files.remove_overrides()
        if isinstance(quorum := decide.quorum(o), Unknown):
            return changed
        changed |= files.set_synchronous(quorum.setting)
        if o.setting not in (None, quorum.setting):
            changed |= files.include()
        return changed

    def _keep_slots(self, o: Observation, row: Row) -> None:
        """A primary has a slot for each running standby. On a standby they would retain WAL forever."""
        link, peers = self.monitor.link, self._settings.peers
        with contextlib.suppress(PghaError):
            if o.own.postgres is Postgres.PRIMARY:
                slots.create(link, (slot_name(one.name) for one in o.others.values() if one.token), row.slots)
            elif o.own.candidate:
                # Before the promotion, whose checkpoint is past the point from which the others need WAL.
                slots.create(link, map(slot_name, peers), row.slots)
            elif row.streaming and (left := set(row.slots).intersection(map(slot_name, self._settings.addresses))):
                slots.drop(link, left)

    def _promote(self, o: Observation) -> None:
        quorum = o.record.enforced
        if (self.row and self.row.setting != quorum.setting) or (quorum.waits and not self._proof.waits):
            return
        if self._clock() - self._asked_at > (PROMOTE_RETRY_SECONDS if self.row else 1.0):
            self._asked_at = self._clock()
            self._files.mark(self.instance.lock)
            self.monitor.request_promotion(connected=self.row is not None)

    def _hold_signal(self, before: Record, record: Record) -> None:
        """Keep standby.signal open from a win to the promotion, which unlinks it. A later start creates another."""
        config = record.config
        holds = config.primary == self._settings.name and not config.start and record.follows == config.term
        won = holds and before.config.term < config.term
        if self._signal is not None and (won or not holds):
            os.close(self._signal)
            self._signal = None
        if won:
            with contextlib.suppress(OSError):
                self._signal = os.open(self.instance.data / "standby.signal", os.O_PATH | os.O_NOFOLLOW)

    def _stop_stale_primary(self) -> None:
        if self.monitor.processes.only_archives():
            # A switchover does not wait for that.
            return
        LOG.error("PostgreSQL runs as a primary here, but another node holds the term: stopping it")
        if self._settings.watchdog and self.instance.lock.exists():
            overtaken.reset(self._run)
        elif not self.instance.lock.exists():
            self._store.write(replace(decide.rebuilt(self._store.record()), stray=True))
        self._files.mark(self.instance.lock)
        self.monitor.processes.kill()

    def _watch_for_successor(self, o: Observation, record: Record) -> None:
        """With watchdog fencing, a standby that stops streaming may have been promoted while this node was frozen."""
        before, self._served = self._served, {name for name, one in o.senders.items() if one.flushed is not None}
        suspect = before - self._served or record.enforced != o.record.enforced
        if self._settings.watchdog and o.own.postgres is Postgres.PRIMARY and suspect:
            overtaken.reset_if_overtaken(self._settings, self.instance, self._run)

    def _stores(self, record: Record, before: Record) -> bool:
        """Return whether the record is durable. If not, this node must still report that PostgreSQL has stopped."""
        with self._logged(job := "the record cannot be stored"):
            if record != before:
                self._store.write(record)
                if _describe(record) != _describe(before):
                    LOG.warning("%s", _describe(record))
        return not self._logged.current[job]

    def _unblock_replay(self, o: Observation, row: Row) -> None:
        """A candidate fetches the WAL that it lacks only when it has replayed its own."""
        if o.own.candidate and row.position < row.flushed:
            with contextlib.suppress(PghaError):
                self.monitor.link.ask(TERMINATE_BLOCKERS)

    def act(self, o: Observation, record: Record) -> Observation:
        """Store and apply a decision; return the observation with the new record."""
        self._watch_for_successor(o, record)
        if o.own.candidate:
            reserve.release(Path(self._settings.record_directory))
        with self._store.locked():
            token = self._store.token() if o.own.postgres is not Postgres.STOPPED else ""
            # An action of the resource agent may have come in between.
            if (self._store.record(), token) != (o.record, o.own.token) or not self._stores(record, o.record):
                return replace(o, own=replace(o.own, candidate=False, end=None, detached=False))
            self._hold_signal(o.record, record)
            o = replace(o, own=replace(o.own, record=record))
            if not record.config.term or o.own.postgres not in (Postgres.STANDBY, Postgres.PRIMARY):
                return o
            if o.own.postgres is Postgres.PRIMARY and not decide.may_be_primary(record, o.name):
                self._stop_stale_primary()
                return o
            if decide.has_diverged(o):
                LOG.error("this standby has WAL that %s lacks, and needs a rewind", o.config.primary)
                self._files.mark(self.instance.lock)
            if self._configure(o):
                self._reload()
            if self.row:
                self._keep_slots(o, self.row)
                self._unblock_replay(o, self.row)
            if election.may_promote(o) and o.own.postgres is Postgres.STANDBY:
                self._promote(o)
        # It may have been connected just now.
        return replace(o, own=replace(o.own, detached=o.own.detached and not decide.upstream(o).name))

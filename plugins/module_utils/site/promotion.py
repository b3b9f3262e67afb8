# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Promotes one node of a standby cluster, once the source provably takes no more writes (S1).

Every step is recorded in the state file, so that a second run continues where the first has ended.

This module util is private to the collection.
"""

from __future__ import annotations

import contextlib
import socket
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace

from ..common.errors import PghaError
from ..common.site_state import Phase, SiteState
from ..postgres import gateway
from ..postgres.model import Lsn
from ..postgres.shutdown import text_of
from ..postgres.switchover import MAX_REPLAY_LAG_BYTES
from ..postgres.wal_extent import Extent
from . import protocol, received, text_indexes
from .config import CLUSTER, REPOSITORY, SiteConfig
from .managers import Manager
from .protocol import Answer
from .repository import Repository
from .standby import DISABLED, Local, Standby
from .survey import Link, Survey

DISASTER = ("source_down", "data_loss")
POLL_SECONDS = 0.1
STALLED_SECONDS = 60.0
RELEASE_SECONDS = 900.0
OPERATOR_SECONDS = 3600.0
STOP_THE_SOURCE = "stop the source now"
AGAIN = "fix the cause, and run promote_cluster.yml again"


def _accepts_loss(accept: Collection[str]) -> bool:
    """Whether the user has given both flags, without which no promotion may lose a commit."""
    return set(DISASTER) <= set(accept)


def _planned_blocker(config: SiteConfig, answers: Sequence[Answer], local: Local) -> str:
    peer, primary = config.peer, protocol.primary_of(answers, local.system_identifier)
    if peer.kind == REPOSITORY:
        return "a repository cannot prove that the source has stopped"
    if peer.kind == CLUSTER and (why := protocol.not_ready(answers, peer.name)):
        return why
    if primary is not None:
        return "" if local.streaming else f"{config.name} does not stream from {primary.host}"
    if any(one.primary for one in answers):
        return "the source has two primaries, or another database"
    if peer.kind == CLUSTER:
        return protocol.not_released(answers, peer.name)
    return _not_stopped(config, answers) or _no_shutdown(config, received.extent(config))


def _refuses(host: str, port: int) -> bool:
    try:
        socket.create_connection((host, port), timeout=3).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return False


def _not_stopped(config: SiteConfig, answers: Sequence[Answer]) -> str:
    """A host that is silent may have been started again, and the checkpoint that has arrived would be an old one."""
    running = (one.host for one in answers if not (one.error and _refuses(one.host, config.peer.port)))
    return next((f"PostgreSQL on {host} still runs, or the host is unreachable" for host in running), "")


def _no_shutdown(config: SiteConfig, wal: Extent) -> str:
    found = received.has_shutdown_checkpoint(config, wal)
    return "" if found else f"the WAL ends at {wal} without the source's shutdown checkpoint"


def assess(config: SiteConfig, answers: Sequence[Answer], local: Local, accept: Collection[str]) -> list[str]:
    """Return the plan.

    :raises PghaError: a precondition fails.
    """
    peer, flags = config.peer, f"-e pgha_accept={','.join(DISASTER)}"
    if config.state().unchecked:
        raise PghaError(
            f"The deploy has not confirmed that {config.name} can run this data.",
            next_step="run the deploy playbook, which names what is missing. Nothing was changed.",
        )
    writable = next((one for one in answers if one.primary), None)
    if _accepts_loss(accept):
        if writable:
            raise PghaError(
                f"The source is not down: {writable.host} accepts writes.",
                next_step="run this without pgha_accept for a planned promotion. Nothing was changed.",
            )
        end, host = protocol.furthest(answers)
        more = [f"{host} is a standby with WAL up to {Lsn(end)}, which is fetched first."] * (end > local.received)
        return [received.last_commit(config), *more, f"Later commits of {peer.name} are lost."]
    if why := _planned_blocker(config, answers, local):
        lost = f"{received.last_commit(config)} If {peer.name} is down and stays down, and you accept the loss of "
        raise PghaError(
            f"A planned promotion is refused: {why}.",
            next_step=("fix that." if writable else f"{lost}later commits, add {flags}.") + " Nothing was changed.",
        )
    if writable and writable.logical_slots and "slot_left_behind" not in accept:
        raise PghaError(
            f"The logical replication slots {', '.join(writable.logical_slots)} would stay behind on {writable.host}.",
            next_step="drop them, or add -e pgha_accept=slot_left_behind. Nothing was changed.",
        )
    if peer.kind == CLUSTER:
        return [f"{peer.name} stops its writes, and becomes the standby cluster. No commit is lost."]
    return [f"When asked, stop PostgreSQL on {', '.join(peer.hosts)}, and keep it from starting. No commit is lost."]


@dataclass
class Promotion:
    """One run.

    :ivar attended: whether a playbook still waits for the result. Nothing is begun without one.
    """

    config: SiteConfig
    standby: Standby
    manager: Manager
    survey: Survey
    progress: Callable[[str], None]
    attended: Callable[[], bool]

    def local(self) -> Local:
        """Query this node's standby."""
        local = self.standby.local()
        if local is None or local.primary:
            raise PghaError(f"PostgreSQL on {self.config.name} is not a running standby.", said=self.standby.log())
        return local

    def _wait(self, blocker: Callable[[], str], seconds: float, *, begun: bool = False) -> None:
        """Wait until there is no blocker. The time starts again whenever its text changes."""
        last, since = "", time.monotonic()
        while text := blocker():
            if text != last:
                last, since = text, time.monotonic()
            self.progress(f"waiting: {text}")
            if time.monotonic() - since > seconds or not (begun or self.attended()):
                raise PghaError(f"Not promoted: {text}.", next_step=AGAIN)
            time.sleep(POLL_SECONDS)

    def _replay(self, position: int, slack: int = 0, *, begun: bool = False) -> None:
        def behind() -> str:
            left = position - self.local().replayed
            return f"{left} bytes of WAL are not replayed yet" if left > slack else ""

        self._wait(behind, STALLED_SECONDS, begun=begun)

    def _catch_up(self) -> None:
        """Do while clients still work what would otherwise prolong the outage."""
        peer = self.config.peer
        for checkpointed in (False, True):
            if primary := protocol.primary_of(self.survey.answers()):
                self._replay(primary.position, 0 if checkpointed else MAX_REPLAY_LAG_BYTES)
                if peer.catalog_user and not checkpointed:
                    self.progress(f"checkpoint on {primary.host}")
                    gateway.checkpoint({**peer.login(primary.host), "user": peer.catalog_user})
        self.standby.link.ask("CHECKPOINT", seconds=gateway.CHECKPOINT_SECONDS)

    def _release(self, hosts: Sequence[str]) -> None:
        peer = self.config.peer
        with contextlib.ExitStack() as requests:
            for host in hosts:
                link = Link({**peer.login(host), "application_name": protocol.request(peer.name)})
                requests.callback(link.close)
                link.ask("SELECT")

            def kept() -> str:
                left = [one.host for one in self.survey.answers() if one.host in hosts and not one.released]
                return f"{left[0]} has not been released; see `journalctl -u pgha-site` there" if left else ""

            self._wait(kept, RELEASE_SECONDS, begun=True)

    def _take_over(self) -> Sequence[Answer]:
        """Release the standbys first, so that none takes over from the primary."""
        name, answers = self.config.peer.name, self.survey.answers()
        if why := protocol.not_ready(answers, name) or "the playbook was interrupted" * (not self.attended()):
            raise PghaError(f"Not promoted: {why}.", next_step=AGAIN)
        for primaries in (False, True):
            if hosts := [one.host for one in answers if one.primary == primaries and not one.released]:
                self._release(hosts)
        # Once more, and all at once: this is the proof.
        answers = self.survey.answers()
        if why := protocol.not_released(answers, name):
            raise PghaError(f"Not promoted: {why}.", next_step=AGAIN)
        self._replay(protocol.furthest(answers)[0], begun=True)
        return answers

    def _await_operator(self) -> None:
        def running() -> str:
            return STOP_THE_SOURCE * bool(_not_stopped(self.config, self.survey.answers()))

        self._wait(running, OPERATOR_SECONDS)
        self._wait(lambda: "the stream has not ended" * self.local().streaming, STALLED_SECONDS)

    def _fetch_the_rest(self) -> None:
        """After a disaster, take what a surviving standby or the repository has."""
        end = protocol.furthest(self.survey.answers())[0]
        if self.config.peer.kind == REPOSITORY:
            with contextlib.suppress(PghaError):
                end = Repository(self.config).end(self.local().replayed) + 1

        def behind() -> str:
            left = end - self.local().received
            return f"{left} bytes of WAL have not arrived yet" if left > 0 else ""

        self._wait(behind, STALLED_SECONDS)

    def _prove(self, accept: Collection[str]) -> SiteState:
        """Return the state ``finishing``, which is stored, with the standby stopped."""
        config, disaster = self.config, _accepts_loss(accept)
        # The last line of an abandoned run asks the operator to stop the source.
        self.progress("checking the source")
        with config.locked() as state:
            config.store(state := replace(state, phase=Phase.PROMOTING))
            self.standby.configure(state)
        # If both clusters are promoted at once, at least one sees that the other is no longer released.
        announced = str(self.standby.announcement(state))
        self._wait(lambda: "PostgreSQL has not reloaded" * (self.local().announced != announced), STALLED_SECONDS)
        self.standby.link.ask("SELECT pg_wal_replay_resume()")
        assess(config, self.survey.answers(), self.local(), accept)
        self._catch_up()
        self.standby.reserve_slots()
        answers: Sequence[Answer] = ()
        if disaster:
            self._fetch_the_rest()
        elif config.peer.kind == CLUSTER:
            answers = self._take_over()
        else:
            self._await_operator()
        term = max(self.local().term + 1, state.term + 1, int(time.time()))
        with config.locked():
            self.standby.stop()
            wal = received.extent(config)
            planned = not disaster and config.peer.kind != CLUSTER
            if why := _no_shutdown(config, wal) if planned else protocol.lacking(answers, wal.history, wal.end):
                raise PghaError(f"Not promoted: {why}.", next_step="see docs/runbooks/site_lost.md")
            state = SiteState(Phase.FINISHING, term, wal.history.timeline, wal.end.value, lossless=not disaster)
            config.store(state)
        return state

    def run(self, accept: Collection[str]) -> list[str]:
        """Promote the node, or complete its promotion; return what was done."""
        config, state, lines = self.config, self.config.state(), []
        if state.phase in (Phase.FOLLOWING, Phase.PROMOTING):
            try:
                self.local()
                lines += text_indexes.before_promotion(config, accept)
                state = self._prove(accept)
            finally:
                self.survey.close()
                with config.locked() as left:
                    if left.phase is Phase.PROMOTING:
                        config.store(replace(left, phase=Phase.FOLLOWING))
            lines += [received.last_commit(config)] if _accepts_loss(accept) else []
        if state.phase is Phase.FINISHING:
            self.progress("ending recovery")
            self.standby.end_recovery(state)
            with config.locked():
                config.store(state := replace(state, phase=Phase.PROMOTED))
        if state.phase is not Phase.PROMOTED:
            raise PghaError(f"{config.name} cannot be promoted: it is {state.phase}.")
        self.progress("starting the cluster manager")
        self.manager.begin()
        lines += text_of(config.file(DISABLED)).splitlines()
        return [*lines, f"{config.name} is promoted, with the WAL up to {Lsn(state.end)} on timeline {state.timeline}."]

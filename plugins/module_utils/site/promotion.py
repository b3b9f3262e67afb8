# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Promotes one node of a standby cluster, once the source provably takes no more writes (S1).

Every step is recorded in the state file, so that a second run continues where the first has ended.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace

from ..common.errors import PghaError
from ..common.system.proc import text_of
from ..common.unknown import Unknown
from ..model.site import KEEP_THIS_SITE, accepts_loss
from ..node.managers.base import Manager
from ..postgres import gateway
from ..postgres.local.switchover import MAX_REPLAY_LAG_BYTES
from ..postgres.model import Lsn
from ..postgres.wal.wal_extent import Extent
from ..runtime.site_state import Phase, SiteState
from . import assessment, protocol, received, source_stop, text_indexes
from .config import CLUSTER, REPOSITORY, SiteConfig
from .protocol import Answer
from .repository import Repository
from .standby import DISABLED, Local, Standby
from .survey import Survey, brief, link_to

POLL_SECONDS = 0.1
STALLED_SECONDS = 60.0
RELEASE_SECONDS = 900.0
OPERATOR_SECONDS = 3600.0
STOP_THE_SOURCE = "stop the source now"
AGAIN = "fix the cause, and run promote_cluster.yml again"


class StalledError(PghaError):
    """A wait has made no progress."""


@dataclass
class Promotion:
    """One run.

    :ivar attended: whether a playbook still waits for the result. Nothing is begun without one.
    :ivar control_data: the output of pg_controldata on a foreign source that has already stopped.
    """

    config: SiteConfig
    standby: Standby
    manager: Manager
    survey: Survey
    progress: Callable[[str], None]
    attended: Callable[[], bool]
    control_data: str = ""

    def local(self) -> Local:
        """Query this node's standby. pgha-site restarts it when its replay needs higher limits."""
        deadline = time.monotonic() + STALLED_SECONDS
        while (local := self.standby.local()) is None and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        if local is None or local.primary:
            raise PghaError(f"PostgreSQL on {self.config.name} is not a running standby.", said=self.standby.log())
        return local

    def assess(self, accept: Collection[str]) -> list[str]:
        """Return the plan.

        :raises PghaError: a precondition fails.
        """
        return self._plan(accept) + assessment.of_data(self.config, accept)

    def _plan(self, accept: Collection[str]) -> list[str]:
        if KEEP_THIS_SITE in accept:
            return assessment.of_diverged(self.config, self.survey.answers(), accept)
        local = self.local()
        return assessment.of_follower(self.config, self.survey.answers(), local, accept, self.control_data)

    def _not_streaming(self) -> str:
        if self.standby.receiver.runs() or not self.local().streaming:
            return "PostgreSQL does not stream yet"
        return ""

    def _wait(self, blocker: Callable[[], str], seconds: float, *, begun: bool = False) -> None:
        """Wait until there is no blocker. The time starts again whenever its text changes."""
        last, since = "", time.monotonic()
        while text := blocker():
            if text != last:
                last, since = text, time.monotonic()
            self.progress(f"waiting: {text}")
            if time.monotonic() - since > seconds:
                raise StalledError(f"Not promoted: {text}.", next_step=AGAIN)
            if not (begun or self.attended()):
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
        if primary:
            self._wait(self._not_streaming, STALLED_SECONDS)
        self.standby.link.ask("CHECKPOINT", seconds=gateway.CHECKPOINT_SECONDS)

    def _release(self, hosts: Sequence[str]) -> None:
        peer = self.config.peer
        links = {host: link_to({**peer.login(host), "application_name": protocol.request(peer.name)}) for host in hosts}

        def kept() -> str:
            hint = "see `journalctl -u pgha-site` there"
            for link in (link for link in links.values() if link.session is None):
                try:
                    link.ask("SELECT")
                except PghaError as error:
                    # The session is the request, so the shutdown may end it before it has answered.
                    hint = brief(error)
            left = [one.host for one in self.survey.answers() if one.host in hosts and not one.released]
            return f"{left[0]} has not been retired; {hint}" if left else ""

        with contextlib.ExitStack() as requests:
            for link in links.values():
                requests.callback(link.close)
            self._wait(kept, RELEASE_SECONDS, begun=True)

    def _take_over(self, obstacle: Callable[[Sequence[Answer], str], str]) -> Sequence[Answer]:
        """Release the standbys first, so that none takes over from the primary."""
        name, answers = self.config.peer.name, self.survey.answers()
        if why := obstacle(answers, name):
            raise PghaError(f"Not promoted: {why}.", next_step=AGAIN)
        if not self.attended():
            raise PghaError("Not promoted: the playbook was interrupted.", next_step=AGAIN)
        for primaries in (False, True):
            if hosts := [one.host for one in answers if one.primary == primaries and not one.released]:
                self._release(hosts)
        # Once more, and all at once: this is the proof.
        answers = self.survey.answers()
        if why := protocol.not_released(answers, name):
            raise PghaError(f"Not promoted: {why}.", next_step=AGAIN)
        return answers

    def _await_operator(self, shutdown: source_stop.Shutdown) -> None:
        hosts = ", ".join(self.config.peer.hosts)
        request = f"{STOP_THE_SOURCE}: shut down PostgreSQL on {hosts} in fast mode, and keep it from starting"

        def running() -> str:
            return "" if shutdown.watch(self.local().sender, self.survey.answers()) else request

        self._wait(running, OPERATOR_SECONDS)
        self._wait(lambda: "the stream has not ended" if self.local().streaming else "", STALLED_SECONDS)

    def _fetch_the_rest(self, identifier: str) -> list[str]:
        """After a disaster, take what a surviving standby or the repository has; return what that has left behind."""
        end, holder = protocol.furthest(self.survey.answers(), identifier)
        if self.config.peer.kind == REPOSITORY:
            try:
                end, holder = Repository(self.config).end(self.local().replayed) + 1, "The repository"
            except PghaError as error:
                return [f"The repository cannot be read, so any further WAL in it is lost: {brief(error)}"]

        def behind() -> str:
            left = end - self.local().received
            return f"{left} bytes of WAL have not arrived yet" if left > 0 else ""

        try:
            self._wait(behind, STALLED_SECONDS)
        except StalledError:
            lost = f"{end - self.local().received} bytes of it could not be fetched, and are lost"
            return [f"{holder} has WAL up to {Lsn(end)}. {lost}. Keep its data, to recover rows from it."]
        return []

    def _begin(self) -> None:
        """Announce the promotion, and replay what a pause, the apply delay or too low a limit has held back."""
        config, standby = self.config, self.standby
        # PostgreSQL exits if it had paused for a limit, and pgha-site starts it with a higher one.
        with contextlib.suppress(PghaError):
            standby.link.ask("SELECT pg_wal_replay_resume()")
        with config.locked() as state:
            config.store(state := replace(state, phase=Phase.PROMOTING))
            standby.configure(state)
        # If both clusters are promoted at once, at least one sees that the other is no longer released.
        announced = str(standby.announcement(state))
        self._wait(
            lambda: "" if self.local().announced == announced else "PostgreSQL has not reloaded", STALLED_SECONDS
        )
        if not isinstance(wal := received.measure(config), Unknown):
            # The end of recovery replays the rest.
            with contextlib.suppress(StalledError):
                self._replay(wal.end.value)

    def _finish(self, wal: Extent, *terms: int, lossless: bool) -> None:
        """Store that the proof is complete, with a term above all that are known."""
        term = max(self.config.state().term + 1, int(time.time()), *(term + 1 for term in terms))
        self.config.store(SiteState(Phase.FINISHING, term, wal.history.timeline, wal.end.value, lossless=lossless))

    def _prove(self, accept: Collection[str]) -> list[str]:
        """Reach the phase ``finishing``, with the standby stopped; return what is lost."""
        config, disaster, identifier = self.config, accepts_loss(accept), self.local().system_identifier
        shutdown = source_stop.Shutdown(config, identifier, self.control_data)
        self._begin()
        lost = self._fetch_the_rest(identifier) if disaster else []
        if not disaster:
            self._catch_up()
        self.standby.reserve_slots()
        answers: Sequence[Answer] = ()
        if disaster:
            assessment.refuse_living(config, self.survey.answers(), self.local().sender)
        elif config.peer.kind == CLUSTER:
            answers = self._take_over(protocol.not_ready)
            self._replay(protocol.furthest(answers, identifier)[0], begun=True)
        else:
            self._await_operator(shutdown)
        term = self.local().term
        with config.locked():
            self.standby.stop()
            wal, foreign = received.extent(config), not disaster and config.peer.kind != CLUSTER
            if foreign and (why := shutdown.unproven(wal) or source_stop.not_stopped(config, self.survey.answers())):
                raise PghaError(f"Not promoted: {why}.", next_step=source_stop.PROVE_IT)
            if why := protocol.lacking(answers, wal.history, wal.end):
                raise PghaError(f"Not promoted: {why}.", next_step="see docs/runbooks/site_lost.md")
            self._finish(wal, term, lossless=not disaster)
        return [received.last_commit(config), *lost] if disaster else []

    def _keep_this_site(self, accept: Collection[str]) -> list[str]:
        """Reach the phase ``finishing`` without the peer's WAL; return what becomes of that."""
        config, standby = self.config, self.standby
        # A stopped node answers no query, so the peer cannot be promoted meanwhile.
        with config.locked() as state:
            config.store(state := SiteState(Phase.SUPERSEDED, state.term))
            standby.stop()
            standby.configure(state, "")
            standby.prepare()
        wal = received.extent(config)
        answers = self.survey.answers() if accepts_loss(accept) else self._take_over(protocol.incomplete)
        with config.locked():
            self._finish(wal, *(answer.term for answer in answers), lossless=False)
        lines = [received.last_commit(config)]
        if config.peer.kind == CLUSTER:
            lines.append(
                f"Run rebuild_standby.yml on {config.peer.name}, which moves its data aside, and lets it follow."
            )
        return lines

    def run(self, accept: Collection[str]) -> list[str]:
        """Promote the node, or complete its promotion; return what was done."""
        config, lines, keeps = self.config, [], KEEP_THIS_SITE in accept
        phase = config.state().phase
        if phase in (Phase.FOLLOWING, Phase.PROMOTING) or (keeps and phase is Phase.SUPERSEDED):
            try:
                # The last line of an abandoned run asks the operator to stop the source.
                self.progress("checking the source")
                self._plan(accept)
                lines = assessment.of_data(config, accept)
                lines += self._keep_this_site(accept) if keeps else self._prove(accept)
            finally:
                self.survey.close()
                with config.locked() as left:
                    if left.phase is Phase.PROMOTING:
                        config.store(replace(left, phase=Phase.FOLLOWING))
        state = config.state()
        if state.phase is Phase.FINISHING:
            self.progress("ending recovery")
            self.standby.end_recovery(state)
            lines += text_indexes.rebuild(config, self.standby, accept, self.progress)
            with config.locked():
                config.store(state := replace(state, phase=Phase.PROMOTED))
        if state.phase is not Phase.PROMOTED:
            raise PghaError(f"{config.name} cannot be promoted: it is {state.phase}.")
        self.progress("starting the cluster manager")
        self.manager.begin()
        lines += text_of(config.file(DISABLED)).splitlines()
        return [*lines, f"{config.name} is promoted, with the WAL up to {Lsn(state.end)} on timeline {state.timeline}."]

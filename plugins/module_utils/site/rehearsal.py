# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill of a standby cluster, on its one node: take over in private, check, and follow again."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Collection
from dataclasses import asdict, dataclass, replace

from ..common.errors import UNCHANGED, PghaError
from ..common.files import write_atomically
from ..common.system.proc import text_of
from ..postgres import gateway, pgdata
from ..postgres.config import private_instance
from ..postgres.contents.verification import DATABASES
from ..runtime.site_state import Phase
from . import assessment, copy, received, writable_copy
from .config import REPOSITORY, SiteConfig
from .standby import DISABLED, Standby
from .survey import brief
from .takeover import Takeover

RECORD = "drill.json"
WRITES = (
    "CREATE SCHEMA pgha_site_drill CREATE TABLE written (n int PRIMARY KEY)",
    "INSERT INTO pgha_site_drill.written VALUES (1)",
    "DROP SCHEMA pgha_site_drill CASCADE",
)


@dataclass
class Rehearsal:
    """One run of drill.yml.

    :ivar clone: the operator has chosen a full copy as the way back.
    """

    config: SiteConfig
    standby: Standby
    progress: Callable[[str], None]
    accept: Collection[str] = ()
    clone: bool = False

    def assess(self) -> None:
        """Refuse to begin what a takeover would refuse, or what only a full copy could undo."""
        config, phase = self.config, self.config.state().phase
        if phase is Phase.DRILL:
            return
        if phase is not Phase.FOLLOWING or self.standby.local() is None:
            raise PghaError(f"{config.name} is not a running standby ({phase}).", next_step="run the status playbook")
        assessment.of_data(config, self.accept)
        rewinds = config.peer.kind != REPOSITORY and not self.clone
        if rewinds and (why := writable_copy.no_way_back(config, copy.source_of(config).host)):
            step = f"correct that; or add -e pgha_rebuild=clone for a full copy afterwards. {UNCHANGED}"
            raise PghaError(f"The drill is refused: {why}", next_step=step)

    def _store(self, record: Takeover) -> None:
        write_atomically(self.config.file(RECORD), json.dumps(asdict(record)), 0o644)

    def _stored(self) -> Takeover:
        try:
            return Takeover(**json.loads(text_of(self.config.file(RECORD))))
        except (ValueError, TypeError):
            return Takeover(self.config.name, problem="The record of the takeover cannot be read.")

    def _check(self) -> list[str]:
        """Check that all WAL was replayed, and commit in each database; return their names."""
        config, state = self.config, self.config.state()
        history = pgdata.history(config.data, received.control(config).reached_timeline)
        point = history.switch_point(state.timeline) if history else None
        if point is None or point.lsn.value < state.end:
            raise PghaError(f"Recovery has ended at {point}, before the end of the WAL that had arrived.")
        login = {**writable_copy.login(config), "owner": config.instance.owner}
        names = [name for (name,) in gateway.ask(login, DATABASES)]
        for name in names:
            with gateway.Session(**login, dbname=name) as session:
                for statement in WRITES:
                    session.ask(statement, seconds=gateway.COPY_QUERY_SECONDS)
        return names

    def _take_over(self, record: Takeover) -> Takeover:
        config, standby, began = self.config, self.standby, time.monotonic()
        self.progress("ending recovery")
        with config.locked() as state:
            standby.stop()
            standby.configure(state, "")
            wal, record = received.extent(config), replace(record, last_commit=received.last_commit(config))
            self._store(replace(record, problem="The takeover was interrupted."))
            config.store(state := replace(state, phase=Phase.DRILL, timeline=wal.history.timeline, end=wal.end.value))
        try:
            writable_copy.promote(config, standby, state)
            writable_copy.start(config, standby, state)
            record = replace(record, databases=self._check(), notes=text_of(config.file(DISABLED)).splitlines())
            record = replace(record, takeover_seconds=round(time.monotonic() - began, 1))
        except PghaError as error:
            problem = f"{error.message} {brief(error)}" if error.said else error.message
            record = replace(record, problem=problem.strip())
        self._store(record)
        return record

    def run(self, lag_bytes: int | None, lag_seconds: float | None, *, hold: bool) -> Takeover:
        """Begin a drill unless one is held, and end it unless it has passed and is to be held."""
        config = self.config
        self.assess()
        held = config.state().phase is Phase.DRILL
        record = self._stored() if held else self._take_over(Takeover(config.name, lag_bytes, lag_seconds))
        if hold and not record.problem:
            writable_copy.start(config, self.standby, config.state())
            return replace(record, socket=f"{config.instance.socket_directory}/.s.PGSQL.{private_instance.PORT}")
        began, accept = time.monotonic(), "collation_mismatch" in self.accept
        config.file("progress").unlink(missing_ok=True)
        done = copy.copy(config, self.standby, force=self.clone, accept_collations=accept)
        return replace(record, returned_by=done["lines"][0], return_seconds=round(time.monotonic() - began, 1))

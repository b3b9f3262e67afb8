# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plain standby of a node in a standby cluster: its configuration, its unit, and the end of its recovery.

It runs with a ``postgresql.conf`` of its own, which has the cluster's settings but neither the start guard nor what a
cluster manager has written.
"""

from __future__ import annotations

import contextlib
import shlex
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import Runner, output_of, run
from ..common.system.users import acting_as
from ..common.text.sql import quoted
from ..common.wait import wait_until
from ..model.replication import slot_name
from ..model.site import SITE_PREFIX, site_slot
from ..model.versions import Since
from ..patroni.settings import slot_of
from ..postgres import harmless_log, pgdata, server_log
from ..postgres.config import auto_conf, private_instance
from ..postgres.conninfo import connection_string
from ..postgres.contents import subscriptions
from ..postgres.gateway import QUERY_SECONDS
from ..postgres.local import limits, slots
from ..postgres.local.link import open_session
from ..postgres.local.poll import Poller
from ..postgres.local.processes import Processes
from ..postgres.local.startup import prepare_standby
from ..postgres.local.upstream import set_upstream, write
from ..postgres.model import Lsn, Position
from ..postgres.rebuild.rewind import ALL_WAL
from ..runtime.site_state import Phase, SiteState
from .config import CLUSTER, REPOSITORY, SiteConfig
from .protocol import Announcement, term_comment, term_of
from .receiver import Receiver
from .survey import PATIENCE_SECONDS

UNIT = "pgha-standby.service"
DISABLED = "subscriptions.txt"
"""The report on the subscriptions that the last end of recovery has disabled."""
LONG_SECONDS = 86400.0
LOG_CHARACTERS = 8192
TIMEOUT = "15s"
"""For both ends of the stream. The cluster's own value suits a LAN."""
DETAILS = """
SELECT coalesce((SELECT max(wait_event) FROM pg_stat_activity WHERE backend_type = 'startup'), ''),
       greatest((SELECT received_tli FROM pg_stat_wal_receiver),
                (SELECT min_recovery_end_timeline FROM pg_control_recovery()),
                (SELECT timeline_id FROM pg_control_checkpoint())),
       extract(epoch FROM now() - pg_last_xact_replay_timestamp())::float8,
       (SELECT system_identifier::text FROM pg_control_system()),
       (SELECT shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname = %s),
       current_setting('pgha.site', true)
"""


@dataclass(frozen=True)
class Local:
    """The state of this node's PostgreSQL.

    :ivar received: too low while PostgreSQL itself does not stream, and has WAL left to replay.
    :ivar sender: the host that it streams from; empty if none.
    :ivar waits_for: the wait event of its startup process.
    :ivar commit_age: the seconds since the last replayed commit, across both clocks.
    """

    primary: bool
    replayed: int
    received: int
    sender: str
    waits_for: str
    timeline: int
    commit_age: float | None
    system_identifier: str
    term: int
    announced: str

    @property
    def streaming(self) -> bool:
        """Whether it gets WAL from a server."""
        return bool(self.sender)


class Standby:
    """This node's PostgreSQL while no cluster manager is in charge."""

    def __init__(self, config: SiteConfig, runner: Runner = run) -> None:
        self._config, self._run = config, runner
        login = {**config.instance.owner_login(), "patience": PATIENCE_SECONDS, "application_name": "pgha-survey"}
        self.link = Poller(lambda: open_session(login), QUERY_SECONDS)
        self.conf = config.file("postgresql.conf")
        self.receiver = Receiver(config)

    def runs(self) -> bool:
        """Return whether there is a postmaster."""
        return pgdata.postmaster_pid(self._config.data) is not None

    def local(self) -> Local | None:
        """Query it; None if it does not accept connections."""
        if not self.runs() or Processes(self._config.data).status() not in ("ready", "standby"):
            return None
        try:
            row = self.link.poll()
            *values, comment, announced = self.link.ask(DETAILS, (self._config.peer.user,))[0]
        except PghaError:
            return None
        values += [term_of(comment), announced or ""]
        sender = row.upstream if row.streaming and row.upstream else self.receiver.sender()
        return Local(not row.recovering, row.position, row.flushed, sender, *values)

    def announcement(self, state: SiteState) -> Announcement:
        """Return what it tells the peer."""
        config = self._config
        end = Position(state.timeline, Lsn(state.end)) if state.end else None
        return Announcement(config.cluster, config.number, len(config.nodes), state.phase, end)

    def _settings(self, state: SiteState) -> dict[str, str]:
        config, peer = self._config, self._config.peer
        ident = Path(config.instance.config_directory, "pg_ident.conf")
        settings = {
            "include_dir": f"{config.instance.config_directory}/conf.d",
            "data_directory": config.instance.data_directory,
            "ident_file": str(ident if ident.exists() else config.data / "pg_ident.conf"),
            "pgha.site": str(self.announcement(state)),
            "recovery_min_apply_delay": f"{config.apply_delay_seconds if state.phase is Phase.FOLLOWING else 0}s",
            "synchronous_standby_names": "",
            # A report on this site must not bloat the source.
            "hot_standby_feedback": "off",
            "wal_receiver_timeout": TIMEOUT,
        }
        if (pgdata.data_version(config.data) or 0) >= Since.FAILOVER_SLOTS:
            settings["sync_replication_slots"] = "off"
        if config.apply_delay_seconds:
            # A recycled segment could replace one that pg_receivewal has just begun.
            settings["wal_recycle"] = "off"
        if state.phase is Phase.COPYING:
            settings["wal_keep_size"] = str(ALL_WAL)
        elif peer.kind == REPOSITORY:
            get = ["pgbackrest", f"--config={peer.pgbackrest_config}", f"--stanza={peer.name}", "archive-get"]
            settings["restore_command"] = shlex.join(get).replace("%", "%%") + ' %f "%p"'
            settings["wal_retrieve_retry_interval"] = "5s"
        return settings

    def stream_login(self, host: str) -> dict[str, Any]:
        """Return libpq's parameters for the stream from a host."""
        own = {"application_name": self._config.slot, "options": f"-c wal_sender_timeout={TIMEOUT}"}
        return {**self._config.peer.login(host), **own, "connect_timeout": 5}

    def configure(self, state: SiteState, upstream: str | None = None, *, slot: bool = True) -> None:
        """Write its configuration, and have it reloaded if that has changed.

        :param upstream: the host to stream from; empty for none, and None for the same as before.
        """
        config, own = self._config, self._config.file("upstream.conf")
        changed = write(self.conf, auto_conf.assigned("", {**self._settings(state), "include_if_exists": str(own)}))
        wanted = connection_string(self.stream_login(upstream)) if upstream else ""
        if upstream is not None and set_upstream(own, wanted, config.slot if slot else ""):
            changed = True
            self.receiver.stop()
        if changed:
            Processes(config.data).reload()

    def _systemctl(self, verb: str) -> None:
        output_of(["systemctl", verb, UNIT], f"{UNIT} did not {verb}.", timeout=LONG_SECONDS, runner=self._run)

    def as_owner(self, program: str, *words: str) -> list[str]:
        """Return the command that runs one of PostgreSQL's programs on the data directory."""
        config = self._config
        switch = ["runuser", "-u", config.instance.owner, "--", "env", "--chdir=/"]
        return [*switch, config.instance.program(program), *words, "-D", str(config.data)]

    def lacking_limits(self) -> dict[str, str]:
        """Return the limits that the source has raised above this node's. A hot standby pauses or fails on them."""
        config = self._config
        return limits.lacking(replace(config.instance, config_file=str(self.conf)), self._run)

    def _overruled(self) -> list[str]:
        """Return the settings that the copy must not have in postgresql.auto.conf."""
        return ["restore_command", "recovery_min_apply_delay"]

    def prepare(self) -> None:
        """Make the stopped data directory a standby's (S2) that can replay its WAL."""
        data, overruled = self._config.data, self._overruled()
        with acting_as(self._config.instance.owner):
            prepare_standby(data, *overruled)
        # As if by ALTER SYSTEM, so that the promoted cluster has the limits of its source.
        lacking = self.lacking_limits()
        with acting_as(self._config.instance.owner):
            auto_conf.replace(data, auto_conf.assigned(auto_conf.read(data), lacking))

    def start(self) -> None:
        """Start it, always as a standby."""
        if pgdata.in_use(self._config.data):
            return
        self.prepare()
        self._systemctl("start")
        with contextlib.suppress(PghaError):
            wait_until(self.runs, time.monotonic() + 3, "PostgreSQL has started", 0.02)

    def stop(self) -> None:
        """Shut it down cleanly."""
        self.link.close()
        self._systemctl("stop")
        self.receiver.stop()

    def log(self) -> str:
        """Return the last errors in its server log."""
        end = server_log.tail(Path(self._config.instance.log_file))
        # A line that was cut may be part of a statement.
        whole = end if len(end) <= LOG_CHARACTERS else end[-LOG_CHARACTERS:].partition("\n")[2]
        return private_instance.errors_in(harmless_log.quotable(whole))

    def drop_slots(self) -> None:
        """Drop the slots from its time in a primary cluster, which would retain WAL up to their limit."""
        names = [name(node) for node in self._config.nodes for name in (slot_name, slot_of)]
        slots.drop(self.link, names, SITE_PREFIX)

    def drop_peer_slots(self) -> bool:
        """Drop the slots of a former peer, unless it still uses them; return whether there were any."""
        return bool(slots.drop(self.link, [], SITE_PREFIX))

    def reserve_slots(self) -> None:
        """Retain the WAL that the other nodes and the peer will need after a promotion."""
        config, peer = self._config, self._config.peer
        names = [slot_name(node) for node in config.nodes if node != config.name]
        names += [site_slot(peer.name, number + 1) for number in range(len(peer.hosts)) if peer.kind == CLUSTER]
        slots.create(self.link, names)

    def single_user(self, database: str, **further: object) -> list[str]:
        """Return the command that runs the statements of its input, one on each line, and stops at an error."""
        settings = {
            "config_file": self.conf,
            "recovery_min_apply_delay": 0,
            "default_transaction_read_only": "off",
            "exit_on_error": "on",
            # From PostgreSQL 17 on, single-user mode also fails as a hot standby: "sinval slot is already in use".
            "hot_standby": "off",
            "search_path": "pg_catalog",
        }
        options = (word for name, value in {**settings, **further}.items() for word in ("-c", f"{name}={value}"))
        return [*self.as_owner("postgres", "--single", *options), database]

    def end_recovery(self, state: SiteState, **further: str) -> None:
        """Begin a new timeline, record the term in the data, and shut down, all without a client. Repeatable.

        Unless the state is ``lossless``, the subscriptions are disabled too.
        """
        config, data = self._config, self._config.data
        with acting_as(config.instance.owner):
            if (data / "standby.signal").exists():
                write_atomically(data / "recovery.signal", "", 0o600)
                (data / "standby.signal").unlink()
        settings = {"restore_command": "/bin/false", "recovery_target_timeline": state.timeline, **further}
        argv = self.single_user("postgres", **settings)
        role = quoted(config.peer.user)
        script = ""
        if config.peer.kind == CLUSTER:
            script += f"COMMENT ON ROLE {role} IS '{term_comment(state.term)}'\n"
        if not state.lossless:
            script += subscriptions.SCRIPT
        # After a crash just behind the rollback of a new unlogged table, only PostgreSQL's second recovery succeeds.
        for _attempt in range(2):
            if (done := self._run(argv, timeout=LONG_SECONDS, stdin=script)).rc == 0:
                write_atomically(config.file(DISABLED), "\n".join(subscriptions.report_of_script(done.stdout)), 0o644)
                return
        raise PghaError(
            "Recovery could not be ended.",
            ran=argv,
            said=private_instance.errors_in(done.stderr),
            next_step="fix the reported error, and run promote_cluster.yml again",
        )

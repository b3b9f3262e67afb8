# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF resource agent ocf:pgha:pgsql. See docs/adr/resource-agent.md.

It opens no session on PostgreSQL, and only a promotion needs pgha-guard.
"""

from __future__ import annotations

import enum
import os
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.system.proc import text_of
from ..common.system.users import acting_as
from ..migrations.ocf_files import keeps_upstream
from ..postgres.instance import Instance
from ..postgres.local.ping import forks
from ..postgres.local.processes import Processes
from ..quorum import decide
from ..quorum.model import Observation, Postgres, Record, Report
from ..runtime import site_state
from . import attributes, requests
from .conf_files import ConfFiles
from .settings import LOCATING, PATH, REQUIRED, Settings
from .store import Store

CRASHED = "My data may be inconsistent: this former primary needs a rewind or a clone"
AHEAD = "This standby is ahead of the primary, and needs a rewind or a clone"
"""Status recognises the first words of both."""
OPEN_SECONDS = 20
"""A start succeeds after this long if PostgreSQL is still replaying WAL, which can take hours. Pacemaker begins no
other action during a start, not even a failover."""
SHUTDOWN_SECONDS, ASYNC_SHUTDOWN_SECONDS = 30.0, 600.0
"""Until a fast shutdown becomes an immediate one. In async mode, WAL that has not been sent by then is lost."""
REFRESH_SECONDS, GUARD_SECONDS = 5.0, 30.0
MARGIN_SECONDS = 5.0
"""An action gives up this long before Pacemaker's timeout, so that it can say why."""


class Exit(enum.IntEnum):
    """The exit statuses of OCF. None says "configured wrongly", for which Pacemaker would stop the primary too."""

    SUCCESS = 0
    ERROR = 1
    INVALID_ARGUMENTS = 2
    UNIMPLEMENTED = 3
    NOT_RUNNING = 7
    PROMOTED = 8


class Resource:
    """The actions on one PostgreSQL.

    :param timeout: that of the action, in seconds.
    """

    def __init__(self, settings: Settings, instance: Instance, timeout: float, runner: Runner = run) -> None:
        self._settings, self._instance, self._run = settings, instance, runner
        self._store, self._files = Store(settings), ConfFiles(settings, instance)
        self._processes = Processes(instance.data)
        self._ends = time.monotonic() + max(timeout - MARGIN_SECONDS, timeout / 2)
        # systemd gives each start of a service an ID.
        self._pacemaker = os.environ.get("INVOCATION_ID", "")
        self._store.prepare()
        self._store.set_instance(instance)

    def _left(self) -> float:
        return max(self._ends - time.monotonic(), 0.1)

    def _refreshed(self) -> Record:
        requests.ask(self._store.socket, requests.REFRESH, REFRESH_SECONDS)
        return self._store.record()

    def _must_not_be_locked_out(self, record: Record) -> None:
        if decide.is_locked_out(record, self._settings.name, locked=self._instance.lock.exists()):
            raise PghaError(AHEAD if record.follows_from else CRASHED)

    def _prepare_standby(self) -> None:
        """Every start is that of a standby without an upstream. pgha-guard connects it when that is safe."""
        from ..postgres.local.startup import prepare_standby  # noqa: PLC0415  # too slow for the actions of a failover

        name, data, record = self._settings.name, self._instance.data, self._store.record()
        with acting_as(self._instance.owner):
            prepare_standby(data)
        if (data / "backup_label").exists() and (record.config.primary != name or record.config.start):
            self._store.write(record := decide.rebuilt(record))
        if not keeps_upstream(record, self._files.recovery, self._instance.owner):
            self._files.set_upstream(decide.Upstream())
        standby = Observation(self._settings.policy, Report(name, record, Postgres.STANDBY))
        self._files.set_synchronous(decide.standby_quorum(standby).setting)
        self._files.include()
        self._store.hangs.unlink(missing_ok=True)
        self._store.renew_token(self._pacemaker)

    def _launch(self) -> None:
        from ..postgres.config.conf_lines import socket_directories  # noqa: PLC0415  # too slow for a failover
        from ..postgres.config.start_guard import permitted  # noqa: PLC0415
        from ..postgres.local.limits import lacking  # noqa: PLC0415

        instance = self._instance
        sockets = ",".join(socket_directories(instance))
        options = f"-c config_file='{instance.config_file}' -p {instance.port} -k '{sockets}'"
        if self._processes.is_standby():
            options += "".join(f" -c {name}={value}" for name, value in lacking(instance, self._run).items())
        pg_ctl = [instance.program("pg_ctl"), "start", "-D", instance.data_directory, "-l", instance.log_file]
        pg_ctl += ["-o", options, "-w", "-t", str(OPEN_SECONDS)]
        argv = ["runuser", "-u", instance.owner, "--", "env", "--chdir=/", *pg_ctl]
        # The OOM killer then chooses a backend before the postmaster, whose protection they would inherit.
        environment = {"PG_OOM_ADJUST_FILE": "/proc/self/oom_score_adj"}
        done = self._run(permitted(argv), timeout=self._left(), env=environment)
        if self._processes.postmaster() is None:
            raise PghaError(f"Cannot start PostgreSQL: see {instance.log_file}", said=done.stderr)

    def start(self) -> Exit:
        """Start PostgreSQL as a standby."""
        self._store.demoted.unlink(missing_ok=True)
        site_state.refuse_start()
        if self._processes.postmaster() is not None:
            # After a DC election Pacemaker repeats a start.
            return Exit.SUCCESS if self.monitor(probe=False) is Exit.SUCCESS else Exit.ERROR
        if self._processes.has_single_user() or not self._processes.kill():
            raise PghaError(f"Cannot start PostgreSQL: another process is using {self._instance.data_directory}")
        if not (self._instance.data / "global" / "pg_control").exists():
            raise PghaError(f"Cannot start PostgreSQL: {self._instance.data_directory} holds no data")
        self._must_not_be_locked_out(self._refreshed() if self._instance.lock.exists() else self._store.record())
        with self._store.locked():
            self._prepare_standby()
        # If pgha-guard is down, the attributes are still those of the last run.
        for name, value in ((attributes.SCORE, attributes.NEVER), (attributes.STATUS, "STOP")):
            self._run(["attrd_updater", f"--name={name}", f"--update={value}"], timeout=self._left())
        self._launch()
        self._refreshed()
        return Exit.SUCCESS

    def _end(self, *, cleanly: bool) -> None:
        """End all processes. PGSQL.lock stays unless a primary has written its shutdown checkpoint."""
        processes, store = self._processes, self._store
        store.restarting.unlink(missing_ok=True)
        if Path(self._settings.disk_hang_file).exists() and processes.all():
            # A process that waits for the disk cannot be killed, and two timeouts would pass before the fencing.
            raise PghaError("The disk of the data directory does not respond")
        primary = processes.postmaster() is not None and not processes.is_standby()
        if primary and self._settings.watchdog:
            from .overtaken import reset_if_overtaken  # noqa: PLC0415  # loads the database driver

            reset_if_overtaken(self._settings, self._instance, self._run)
        elected = primary and decide.may_be_primary(store.record(), self._settings.name)
        spared = store.sender_pids() if primary else []
        # pgha-guard removes the mark when the token is gone.
        sick = store.hangs.exists()
        with store.locked():
            store.drop_token()
        if cleanly and not sick:
            unsent = primary and spared and self._settings.mode == "async"
            processes.shut_down(min(ASYNC_SHUTDOWN_SECONDS if unsent else SHUTDOWN_SECONDS, self._left() / 1.2), spared)
        if not processes.kill(hung=sick):
            raise PghaError(f"PostgreSQL still runs (processes {processes.all()})")
        if elected and processes.was_shut_down():
            self._instance.lock.unlink(missing_ok=True)
        requests.wake(store.socket)

    def stop(self) -> Exit:
        """Stop PostgreSQL."""
        self._store.demoted.unlink(missing_ok=True)
        self._end(cleanly=True)
        return Exit.SUCCESS

    def demote(self) -> Exit:
        """Stop the primary. A stop usually follows; otherwise the next monitor starts the standby."""
        if self._processes.postmaster() is None or not self._processes.is_standby():
            self._end(cleanly=True)
            self._store.demoted.touch()
        return Exit.SUCCESS

    def _ask_for_promotion(self) -> str:
        gives_up = time.monotonic() + GUARD_SECONDS
        while True:
            asked = time.monotonic()
            if (answer := requests.ask(self._store.socket, requests.PROMOTE, self._left())) is not None:
                return answer
            # systemd restarts it, also in the middle of a long replay.
            gives_up += time.monotonic() - asked
            if time.monotonic() > min(gives_up, self._ends):
                raise PghaError("Not promoted: pgha-guard does not answer")
            time.sleep(0.1)

    def _has_died_of_low_limits(self) -> bool:
        """A standby whose WAL needs higher limits than it runs with pauses its replay, and exits at a promotion."""
        from ..postgres.local.limits import lacking  # noqa: PLC0415  # too slow for the actions of a failover

        return self._processes.postmaster() is None and bool(lacking(self._instance, self._run))

    def promote(self) -> Exit:
        """Let pgha-guard hold the election and promote PostgreSQL."""
        if self._store.demoted.exists():
            self.start()
        if (answer := self._ask_for_promotion()) == requests.STOPPED and self._has_died_of_low_limits():
            # After a failed promotion Pacemaker would not start it again until the failure timeout.
            self.start()
            answer = self._ask_for_promotion()
        if answer != requests.OK:
            raise PghaError(f"Not promoted: {answer}")
        return Exit.SUCCESS

    def _finish_handover(self, record: Record) -> bool:
        """Let a former primary archive its last WAL, for which a switchover does not wait. Return whether it is one."""
        processes = self._processes
        if record.stray or decide.may_be_primary(record, self._settings.name) or not processes.only_archives():
            return False
        processes.shut_down(min(SHUTDOWN_SECONDS, self._left() / 2), None)
        if not (processes.kill() and processes.was_shut_down()):
            return False
        self._instance.lock.unlink(missing_ok=True)
        return True

    def _stop_stale_primary(self, record: Record) -> bool:
        """Stop a primary that something else has started or promoted, before Pacemaker sees two (S2)."""
        if not record.config.term or decide.may_be_primary(record, self._settings.name):
            return False
        self._files.mark(self._instance.lock)
        self._store.update(lambda now: replace(decide.rebuilt(now), stray=True))
        self._end(cleanly=False)
        return True

    def _must_answer(self) -> None:
        """Wait for the postmaster to fork a backend, which needs no connection slot."""
        if self._store.hangs.exists() and requests.ask(self._store.socket, requests.REFRESH, REFRESH_SECONDS):
            raise PghaError(text_of(self._store.hangs) or "PostgreSQL has completed no query or no commit")
        place = self._instance.socket
        while self._processes.postmaster() and self._processes.status() == "ready" and not forks(place, self._left()):
            if time.monotonic() > self._ends:
                raise PghaError("PostgreSQL accepts no connection")
            time.sleep(0.5)

    def _restart_primary(self) -> None:
        """Start a primary that was shut down for that. Pacemaker promotes no other node before it has this result."""
        self._store.restarting.unlink()
        if self._processes.was_shut_down() and decide.may_be_primary(self._refreshed(), self._settings.name):
            self._launch()
            self._refreshed()

    def _restart_subscriber(self) -> None:
        """Start a primary whose postmaster has died. No refresh comes first: it would withdraw the promotion score."""
        processes = self._processes
        if self._store.token().startswith(self._pacemaker) and self._store.restarts_in_place(processes):
            processes.kill()
            self._launch()
            self._refreshed()

    def monitor(self, *, probe: bool) -> Exit:
        """Report the role.

        :param probe: Pacemaker does not know the state yet.
        """
        if self._processes.postmaster() is None and self._store.restarting.exists():
            self._restart_primary()
        if self._processes.postmaster() is None and not probe:
            self._restart_subscriber()
        if self._processes.postmaster() is None:
            return self.start() if self._store.demoted.exists() else Exit.NOT_RUNNING
        self._store.demoted.unlink(missing_ok=True)
        primary = not self._processes.is_standby()
        record = self._refreshed() if probe and primary else self._store.record()
        if primary and record.config.term and self._finish_handover(record):
            return Exit.NOT_RUNNING
        if primary and self._stop_stale_primary(record):
            _report("PostgreSQL ran as a primary here while another node is the primary, and was stopped")
            return Exit.NOT_RUNNING
        if not primary:
            self._must_not_be_locked_out(record)
        # In maintenance mode Pacemaker stops without stopping PostgreSQL, and the primary then drops this standby.
        if not (token := self._store.token()) or not token.startswith(self._pacemaker):
            self._store.renew_token(self._pacemaker)
            self._refreshed()
        if not probe and self._processes.status() == "stopping" and not self._processes.was_shut_down():
            raise PghaError("PostgreSQL is shutting down, which Pacemaker has not ordered")
        self._must_answer()
        return Exit.PROMOTED if primary else Exit.SUCCESS


def _report(reason: str) -> None:
    sys.stderr.write(f"ocf-exit-reason:{reason}\n")


def _act(action: str, environment: Mapping[str, str]) -> Exit:
    given = {name: value for name in LOCATING if (value := environment.get(f"OCF_RESKEY_{name}"))}
    if missing := [name for name in REQUIRED if name not in given]:
        _report(f"The parameter {missing[0]} is missing")
        return Exit.INVALID_ARGUMENTS
    if "pgport" in given and not given["pgport"].isdecimal():
        _report("The parameter pgport is not a number")
        return Exit.INVALID_ARGUMENTS
    settings = Settings.load(Path(environment.get("OCF_RESKEY_settings") or PATH))
    if action == "validate-all":
        return Exit.SUCCESS
    node = environment.get("OCF_RESKEY_CRM_meta_on_node", settings.name)
    if action in ("start", "promote") and node.lower() != settings.name.lower():
        raise PghaError(f"{PATH} on {node} is that of {settings.name}", next_step="run the deploy playbook")
    if action == "promote":
        site_state.refuse_start()
    if action != "start" and site_state.read().phase.unmanaged:
        # A standby cluster's PostgreSQL is not Pacemaker's to stop.
        return Exit.NOT_RUNNING if action == "monitor" else Exit.SUCCESS
    resource = Resource(
        settings, settings.instance(given), int(environment.get("OCF_RESKEY_CRM_meta_timeout", "120000")) / 1000
    )
    if action == "monitor":
        return resource.monitor(probe=not int(environment.get("OCF_RESKEY_CRM_meta_interval", "0")))
    return {"start": resource.start, "stop": resource.stop, "promote": resource.promote, "demote": resource.demote}[
        action
    ]()


def main(arguments: Sequence[str]) -> int:
    """Run one action."""
    action = arguments[0] if len(arguments) == 1 else ""
    if action == "meta-data":
        from . import metadata  # noqa: PLC0415  # no action of a failover needs it

        sys.stdout.write(metadata.text())
    if action in ("meta-data", "notify"):
        return Exit.SUCCESS
    if action not in ("start", "stop", "promote", "demote", "monitor", "validate-all"):
        _report("usage: pgsql start|stop|promote|demote|monitor|validate-all|meta-data")
        return Exit.UNIMPLEMENTED
    try:
        return _act(action, os.environ)
    except (PghaError, OSError) as error:
        _report(str(error))
        sys.stderr.write(getattr(error, "said", None) or "")
        return Exit.ERROR

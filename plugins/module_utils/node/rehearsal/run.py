# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One rehearsal of what a promotion, a restart, a reboot and a rejoin depend on (S12). It changes nothing."""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from ...common.errors import PghaError, one_line
from ...common.runner import Runner, as_user
from ...common.runner import run as run_command
from ...common.system import hardware
from ...common.system.users import OWNER, acting_as
from ...model.advice import RECHECK
from ...model.rehearsal import PROMOTION, RESTART, Obstacle
from ...model.settings import HOT_STANDBY_LIMITS
from ...postgres import pgdata
from ...postgres.config import conf_lines
from ...postgres.config.locales import COMPILED
from ...postgres.gateway import QUERY_SECONDS, SUPERUSER
from ...postgres.local import limits
from ...postgres.local.link import Link, open_session
from ...postgres.local.processes import Processes
from ...runtime import site_state
from ...upgrade.places import JOURNAL
from ..config import NodeConfig
from . import databases, host, logins, start

REPEAT_SECONDS = 600.0
"""What costs much, or would add to the server log, is repeated after this long, or when its inputs change."""
REFUSED_SECONDS = 120.0
SERVER = f"""
SELECT ARRAY(SELECT lower(application_name) FROM pg_stat_replication WHERE state = 'streaming'
             UNION SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'),
       current_setting('log_connections') NOT IN ('off', '') OR current_setting('log_disconnections')::bool
           OR current_setting('log_replication_commands')::bool,
       CASE WHEN pg_is_in_recovery() THEN CASE WHEN pg_is_wal_replay_paused()
       THEN json_build_array({", ".join(f"current_setting('{name}')::int" for name in HOT_STANDBY_LIMITS)}) END END,
       (pg_conf_load_time(), (SELECT md5(string_agg(r::text, '')) FROM pg_authid AS r WHERE rolname = ANY (%s)),
        (SELECT md5(string_agg((oid, datacl, datallowconn, datconnlimit)::text, '')) FROM pg_database),
        (SELECT md5(string_agg(s::text, '')) FROM pg_db_role_setting AS s))::text
"""
QUIET = "-c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off -c pgaudit.log=none"
SUDO_FILES = (
    "/etc/sudoers",
    "/etc/sudoers.d",
    "/etc/sudoers.d/pgha-agent",
    "/etc/shadow",
    "/etc/pam.d/sudo",
    "/usr/bin/sudo",
)
LOW_LIMITS = "its replay is paused, because the WAL needs a higher"


def _stamps(*paths: Path | str) -> list[int]:
    found = []
    for path in paths:
        with contextlib.suppress(OSError):
            found.append(os.stat(path).st_ctime_ns)  # noqa: PTH116
    return found


class Rehearsal:
    """The rehearsals of one node."""

    def __init__(
        self, config: NodeConfig, runner: Runner = run_command, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._config, self._runner, self._clock = config, runner, clock
        self._link = Link(lambda: open_session({**logins.local_parameters(config), "options": QUIET}), QUERY_SECONDS)
        self.close = self._link.close
        self._last: dict[str, tuple[object, float, list[Obstacle]]] = {}

    def _unless_recent(
        self, name: str, inputs: object, check: Callable[[], Iterable[Obstacle]], seconds: float = REPEAT_SECONDS
    ) -> list[Obstacle]:
        before, at, found = self._last.get(name, (None, 0.0, []))
        passing = any(obstacle.fix == RECHECK or "firewall" in obstacle.fix for obstacle in found)
        if inputs != before or passing or self._clock() - at >= (REFUSED_SECONDS if found else seconds):
            self._last[name] = inputs, self._clock(), (found := list(check()))
        return found

    def _files(self) -> Iterator[Obstacle]:
        config, directory = self._config, self._config.instance.config
        try:
            with acting_as(OWNER):
                lines = conf_lines.read(directory / "postgresql.conf", config.instance.data)
        except OSError as error:
            yield start.unreadable(config, error)
            return
        named = [
            Path(config.instance.data_directory, line.value)
            for line in lines
            if line.name.startswith("ssl_") and line.name.endswith("_file")
        ]
        installed = (
            "/var/lib/dpkg/status",
            COMPILED / "locale-archive",
            config.instance.binaries.with_name("lib"),
        )
        inputs = (
            lines,
            _stamps(directory, *named, *installed),
            hardware.memory_bytes(),
            hardware.huge_page_bytes(),
            pgdata.has_data(config.instance.data),
        )
        yield from self._unless_recent("start", inputs, lambda: start.configuration(config, lines, self._runner))
        yield from start.overrides(config, lines)
        yield from start.permissions(config, lines)

    def _lacking_limits(self, values: list[int]) -> Iterator[Obstacle]:
        config, own = self._config, dict(zip(HOT_STANDBY_LIMITS, values, strict=True))
        control = pgdata.control(config.instance.data, config.instance.binaries, as_user(self._runner, OWNER))
        if control and (names := limits.above(control.settings, own)):
            yield Obstacle(
                PROMOTION,
                f"{LOW_LIMITS} {' and '.join(names)}",
                f"{RECHECK}; or, if it persists, run the playbook rolling_restart",
            )

    def _way_back(self) -> list[Obstacle]:
        """A node that was down during a rotation has no stream, and a rebuild would use the same passwords."""
        config = self._config
        inputs = _stamps(config.instance.password_file)
        return self._unless_recent("passwords", inputs, lambda: logins.outdated_passwords(config), seconds=0)

    def _server(self) -> Iterator[Obstacle]:
        config, processes = self._config, Processes(self._config.instance.data)
        if processes.postmaster() is None or processes.status() != "ready":
            yield from self._way_back()
            return
        own = logins.needed(config)
        try:
            [(streams, logged, paused_with, state)] = self._link.ask(SERVER, ([login.role for login in own],))
        except PghaError as error:
            if processes.postmaster() is not None and processes.status() == "ready":
                yield from filter(None, [logins.explain(config, own[0], error)])
            return
        yield from self._lacking_limits(paused_with) if paused_with else ()
        if found := list(logins.catalog(config, self._link.ask)):
            yield from found
            return
        if not streams and (config.instance.data / "standby.signal").exists():
            yield from self._way_back()
        # Only an open stream proves that another node runs.
        linked = [name for name, address in config.peers.items() if {name.lower(), address} & set(streams)]
        wanted = [login for login in own if login.node in ("", *linked)]
        first = [login for login in wanted if login.role == SUPERUSER or login.database == "replication"]
        rest = [login for login in wanted if login not in first]
        inputs = state, linked, _stamps(config.instance.password_file, str(config.standby.get("sslrootcert")))
        found = self._unless_recent("paths", inputs, lambda: logins.attempts(config, first), REPEAT_SECONDS * logged)
        yield from found or self._unless_recent("roles", inputs, lambda: logins.attempts(config, rest))
        locales = _stamps(COMPILED, *sorted(COMPILED.glob("*")))
        yield from self._unless_recent(
            "databases", (state, locales), lambda: databases.attempts(config, self._link.ask, QUIET)
        )

    def _host(self) -> Iterator[Obstacle]:
        config = self._config
        yield from host.programs(config)
        yield from host.services(config, config.deploy_record)
        yield from host.mounts(config)
        if config.agent and not config.election:
            yield from self._unless_recent(
                "sudo", _stamps(*SUDO_FILES), lambda: host.privileged_helper(config, self._runner)
            )

    def _applies(self) -> bool:
        """Not to a standby cluster, whose cluster manager is idle, nor during a first copy or a major upgrade."""
        config = self._config
        has_data = bool(config.instance.config_directory and config.instance.data_directory) and (
            pgdata.has_data(config.instance.data) or not config.streaming
        )
        return has_data and not site_state.read().phase.unmanaged and not JOURNAL.exists()

    def run(self) -> list[dict[str, Any]]:
        """Return the obstacles as plain data. What cannot be tried is one, too."""
        found: list[Obstacle] = []
        for part in (self._files, self._server, self._host) if self._applies() else ():
            try:
                found.extend(part())
            except (PghaError, OSError, LookupError, ValueError) as error:
                found.append(Obstacle(PROMOTION, f"the rehearsal did not finish: {one_line(error, 200)}", RECHECK))
        if not self._config.streaming:
            # A node takes over the disk by starting PostgreSQL.
            found = [one._replace(operation=PROMOTION) if one.operation == RESTART else one for one in found]
        return [obstacle._asdict() for obstacle in dict.fromkeys(found)]

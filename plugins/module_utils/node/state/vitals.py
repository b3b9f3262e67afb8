# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects a node's vitals, and turns their problems into events."""

from __future__ import annotations

import contextlib
import functools
import shutil
import ssl
import threading
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ...common.errors import PghaError
from ...common.runner import output_of
from ...model.codes import Code
from ...model.findings import Finding
from ...model.move import MoveView
from ...model.vitals import Vitals
from ...move import view as move_view
from ...move.side import RECORD, Record
from ...postgres.contents import damage, wraparound
from ...postgres.disk_space import mounts_of
from ...postgres.rebuild.clone import links
from ..config import PATH, RUN_DIRECTORY, NodeConfig
from ..monitoring.events import Event, Kind
from . import ports, site_view
from .ports import Ask

INTERVAL_SECONDS = 15.0
DEPLOY_SECONDS = 3600.0
DURING_A_DEPLOY = (Code.PROXY_DOWN, Code.CLIENTS_NOT_SERVED, Code.SOURCE_NOT_STREAMING)
SERVER = """
SELECT pg_is_in_recovery(), CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
       coalesce(sum(checksum_failures), 0)::bigint, extract(epoch FROM max(checksum_last_failure))::float8,
       (SELECT json_object_agg(lower(application_name), coalesce(extract(epoch FROM replay_lag), 0))
        FROM pg_stat_replication)
FROM pg_stat_database
"""


@functools.lru_cache(maxsize=64)
def expiry(pem: str) -> float:
    """Return the Unix time at which the first of the certificates in a text expires."""
    ends = (
        output_of(["openssl", "x509", "-noout", "-enddate"], "A certificate cannot be read.", timeout=30, stdin=block)
        for block in (ssl.PEM_HEADER + text for text in pem.split(ssl.PEM_HEADER)[1:])
    )
    return min((ssl.cert_time_to_seconds(end.strip().partition("=")[2]) for end in ends), default=float(2**40))


def _certificates(config: NodeConfig) -> Iterator[tuple[str, str]]:
    paths = [*config.instance.config.glob("pgha-*.crt")] if config.instance.config_directory else []
    paths += [
        path
        for name in ("agent", "backup", "etcd/*", "patroni", "zookeeper")
        for path in PATH.parent.glob(f"{name}/*.crt")
    ]
    for path in sorted(paths):
        with contextlib.suppress(OSError):
            yield str(path), path.read_text(encoding="utf-8", errors="replace")


def _space(places: Mapping[str, Path]) -> Iterator[tuple[str, dict[str, int]]]:
    for name, path in places.items():
        with contextlib.suppress(OSError):
            usage = shutil.disk_usage(path)
            yield name, {"bytes": usage.total, "free_bytes": usage.free}


def of_server(config: NodeConfig, ask: Ask | None) -> Vitals:
    """Return what PostgreSQL and the last verification know.

    :param ask: None if PostgreSQL does not run.
    """
    verified = damage.recorded(config.instance.data.resolve()) if config.instance.data_directory else damage.Record()
    known = Vitals(damage=verified.damage, site=site_view.read())
    if ask is None:
        return known
    ((standby, paused, failures, last_failure, behind),) = ask(SERVER)
    lags = {name: behind[name.lower()] for name in config.peers if name.lower() in (behind or ()) and not standby}
    unexplained = failures if (last_failure or 0) > verified.sound_at else 0
    known = replace(known, replay_paused=paused, replay_seconds=lags, checksum_failures=unexplained)
    if standby:
        return known
    record = Record.of(ask(RECORD)[0][0])
    move = asdict(MoveView(record.peer, record.writable, record.switching)) if record.term else {}
    return replace(known, **wraparound.read(ask), move=move)


def of_move(config: NodeConfig, server: Vitals) -> dict[str, Any]:
    """Return the state of a logical move, which takes a connection to the other side."""
    return asdict(move_view.read(config.instance.login(), server.move_view)) if server.move else {}


def of_host(config: NodeConfig, checked: ports.Checked | None) -> dict[str, Any]:
    """Return the fields that take files, and so may take long.

    :param checked: on a primary, what the ports have answered.
    """
    checked = checked or ports.Checked({}, {})
    seconds = {}
    for name, pem in (*_certificates(config), *checked.certificates.items()):
        with contextlib.suppress(PghaError):
            seconds[name] = int(expiry(pem) - time.time())
    data, places = config.instance.data, {}
    if config.instance.data_directory:
        places = {"data": data, "wal": data / "pg_wal", **{str(to): to for to in links(data).values()}}
    mounts = mounts_of([*places.values(), *config.service_directories, RUN_DIRECTORY])
    return {
        "other_space": dict(
            _space({str(mount): path for mount, path in mounts.items() if path not in places.values()})
        ),
        "certificates": seconds,
        **checked.vitals(config),
        "space": dict(_space(places)),
    }


def is_deploying(
    config: NodeConfig, settings: Path = PATH, records: Path = Path("/var/lib"), seconds: float = DEPLOY_SECONDS
) -> bool:
    """Return whether a deploy has lately written the node's settings, and has not ended. It installs proxies last."""
    record = records / f"pgha-deploy-{config.cluster}.json"
    paths = (record, settings, settings.with_name(ports.PASSWORD_FILE.name))
    ended, *times = (path.stat().st_mtime if path.exists() else 0.0 for path in paths)
    written = max(times)
    return ended < written and time.time() - written < seconds


class ProblemEvents:
    """Reports a problem that lasts for two polls, and likewise its end."""

    def __init__(self, name: str) -> None:
        self._name, self._before = name, set[str]()

    def of(self, problems: Sequence[Finding], reported: list[str], expected: Collection[str] = ()) -> Iterator[Event]:
        """Take a poll into account.

        :param reported: the codes that this node has reported; it is updated.
        """
        name, codes = self._name, {problem.code.code for problem in problems}
        for code in sorted((codes & self._before) - {*reported, *expected}):
            reported.append(code)
            yield Event(Kind[code.upper()], name, "; ".join(one.message for one in problems if one.code.code == code))
        for code in sorted(set(reported) - codes - self._before):
            reported.remove(code)
            yield Event(Kind.PROBLEM_ENDED, name, f"{name} no longer reports {code}")
        self._before = codes


class Watch:
    """Keeps the vitals current without delaying the observer."""

    def __init__(self, config: NodeConfig, clock: Callable[[], float]) -> None:
        self.vitals, self.databases = Vitals(), ports.Databases(config)
        self._config, self._clock = config, clock
        self._asked = clock()
        self._thread: threading.Thread | None = None
        self._changes = ProblemEvents(config.name)
        self._fresh = self._deploying = False

    def _collect(self, server: Vitals, primary: bool, databases: list[str] | None) -> None:
        config, checked = self._config, None
        deploying = is_deploying(config)
        if primary:
            # A deploy changes the probe's password on one host after another.
            self.databases.note(checked := ports.check(config, None if deploying else databases))
        self.vitals = replace(server, **of_host(config, checked), move=of_move(config, server))
        self._deploying, self._fresh = deploying, True

    def poll(self, ask: Ask | None, *, primary: bool) -> None:
        """Start the next collection if it is due."""
        if due := self._clock() - self._asked >= INTERVAL_SECONDS and not (self._thread and self._thread.is_alive()):
            self._asked = self._clock()
        self.databases.poll(ask if primary else None, due=due)
        if due:
            arguments = (of_server(self._config, ask), primary, self.databases.next())
            self._thread = threading.Thread(target=self._collect, args=arguments, daemon=True)
            self._thread.start()

    def events(self, reported: list[str]) -> Iterator[Event]:
        """Yield the new problems and the end of the old."""
        if not self._fresh:
            return
        vitals, name, self._fresh = self.vitals, self._config.name, False
        expected = {code.code for code in DURING_A_DEPLOY if self._deploying}
        yield from self._changes.of([*vitals.problems(name), *vitals.space_problems(name)], reported, expected)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The primary's check of the ports that clients use, and its repair of the logins through them."""

from __future__ import annotations

import contextlib
import itertools
import logging
import socket
import ssl
import struct
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Any

from ...common.unknown import Unknown
from ...model.codes import Code
from ...model.vitals import NO_ANSWER
from ...postgres.local.ping import SSL_REQUEST
from ...proxy import logins
from ...proxy.probe import DATABASE, NO_PRIVILEGE, ROLE, WRONG_PASSWORD, Answer, Outcome, Port, first_failure
from ...runtime import records
from ...runtime.loop import ErrorLog
from ..config import PATH, NodeConfig

LOG = logging.getLogger("pgha-observer")
PASSWORD_FILE = PATH.with_name("probe.json")
ANSWER_SECONDS = 3.0
LOGIN_SECONDS = 5.0
WAIT_SECONDS = 3600.0
LOGGED_TURNS = 20
"""While PostgreSQL logs each connection, a sound cluster without proxies logs in only at one of so many checks."""
BUSY = {Outcome.FULL: Code.PORT_FULL, Outcome.SLOW: Code.LOGIN_SLOW}
CREATE_SECONDS = 5.0
"""From the new directory of a database to its commit."""
CANCEL_NOTHING = struct.pack("!IIii", 16, 80877102, -1, -1)
STOPPING = "57P"
"""Begins the SQLSTATE of a server that starts or stops, and of a session that was terminated."""
PROBE = f"""SELECT rolcanlogin AND rolconnlimit <> 0 AND coalesce(rolvaliduntil > now(), true),
current_setting('log_connections') NOT IN ('off', '') OR current_setting('log_disconnections')::bool
FROM pg_roles WHERE rolname = '{ROLE}'"""
"""Whether the probe may log in, and whether that is logged. A locked role says nothing about the clients."""
Ask = Callable[[str], list[Any]]
_logins: dict[Port, tuple[str, Future[Answer]]] = {}


def greet(host: str, port: int, *, pooler: bool, seconds: float = ANSWER_SECONDS) -> str | None:
    """Return the certificate that a port presents; None without an answer. HAProxy answers only through a node."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # No login follows, and a certificate that is no longer valid is what this looks for.
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with contextlib.suppress(OSError), socket.create_connection((host, port), seconds) as plain:
        plain.sendall(SSL_REQUEST)
        if (answer := plain.recv(1)) != b"S":
            return "" if answer else None
        with context.wrap_socket(plain) as secured:
            found = ssl.DER_cert_to_PEM_cert(secured.getpeercert(binary_form=True) or b"")
            # Each is the way to leave that the server logs no warning for.
            with contextlib.suppress(OSError):
                if pooler:
                    secured.sendall(CANCEL_NOTHING)
                    secured.recv(1)
                else:
                    secured.unwrap().close()
            return found
    return None


def greet_proxies(config: NodeConfig, seconds: float = ANSWER_SECONDS) -> dict[str, str | None]:
    """Return the result of :func:`greet` for each port of the proxies, by its name."""
    with ThreadPoolExecutor(16) as pool:
        answers = {
            proxy["name"]: pool.submit(greet, proxy["host"], proxy["port"], pooler=proxy["tls"], seconds=seconds)
            for proxy in config.proxies
        }
    return {name: answer.result() for name, answer in answers.items()}


def databases(config: NodeConfig, ask: Ask) -> list[str] | None:
    """Return the declared databases that exist; None if there is no probe."""
    declared = logins.Declared.read(ask) if _ports(config) else None
    return list(declared.existing(ask)) if declared and any(row[0] for row in ask(PROBE)) else None


@dataclass(frozen=True)
class Checked:
    """What the ports have answered.

    :ivar certificates: the one that each pooler presents, by the name of its port.
    """

    answers: dict[str, Answer]
    certificates: dict[str, str]

    def _is_up(self, port: Mapping[str, Any]) -> bool:
        return self.answers[port["name"]].outcome in (Outcome.SERVED, *BUSY)

    def _failures(self, ports: Sequence[Mapping[str, Any]]) -> Iterator[dict[str, str]]:
        """Clients try every address in their connection string, so one that works is enough."""
        served = {
            (one["program"], one["port"]) for one in ports if one["program"] and one["entry"] and self._is_up(one)
        }
        for port in ports:
            answer = self.answers[port["name"]]
            if answer.outcome is Outcome.SERVED:
                continue
            if answer.outcome in BUSY:
                code = BUSY[answer.outcome]
            else:
                unserved = port["entry"] and (port["program"], port["port"]) not in served
                code = Code.CLIENTS_NOT_SERVED if unserved else Code.PROXY_DOWN
            where = "" if answer.database == DATABASE else f"database {answer.database}: "
            yield {"code": code.code, "name": port["name"], "error": where + answer.error}

    def vitals(self, config: NodeConfig) -> dict[str, Any]:
        """Return the fields ``proxies`` and ``port_failures``."""
        ports = [port for port in _ports(config) if port["name"] in self.answers]
        return {
            "proxies": {port["name"]: self._is_up(port) for port in ports if port["program"]},
            "port_failures": list(self._failures(ports)),
        }


def _ports(config: NodeConfig) -> list[dict[str, Any]]:
    """Release 0.4.0 has written neither ``program`` nor ``entry``."""
    return [{"program": port["name"].split()[0], "entry": False, **port} for port in (*config.proxies, *config.vips)]


def _log_in(port: Port, password: str, database: str) -> Answer:
    """Log in to PostgreSQL. A late login goes on, and no other joins it.

    A backend that waits for a catalog lock keeps its slot after its client has left, so more would fill the server.
    """
    if port not in _logins or _logins[port][1].done():
        begun = Future[Answer]()

        def attempt() -> None:
            try:
                begun.set_result(port.attempt(password, WAIT_SECONDS, database))
            except Exception as error:  # the caller raises it
                begun.set_exception(error)

        _logins[port] = database, begun
        threading.Thread(target=attempt, daemon=True).start()
    database, login = _logins[port]
    try:
        answer = login.result(LOGIN_SECONDS)
    except TimeoutError:
        return Answer(Outcome.SLOW, f"still waiting after {LOGIN_SECONDS:g} s", database)
    # CONNECT was revoked from PUBLIC, and pgha-observer is about to grant it.
    return Answer() if answer.state == NO_PRIVILEGE else answer


def _judge(port: Mapping[str, Any], password: str, names: Sequence[str] | None) -> tuple[Answer | None, str | None]:
    """Return the answer, None if it says nothing; and the certificate of a pooler."""
    place, silent = Port(port["host"], port["port"], port["program"]), Answer(Outcome.FAILED, NO_ANSWER)
    own = names if names and port["entry"] and port.get("writes") else ()
    if port["tls"] or (names is None and place.program):
        if (pem := greet(place.host, place.port, pooler=port["tls"])) is None:
            return silent, None
        return Answer() if names is None else place.probe(password, LOGIN_SECONDS, own), pem if port["tls"] else None
    if names is None:
        return None, None
    answer = first_failure(_log_in(place, password, name) for name in (DATABASE, *own))
    if answer.outcome is Outcome.SLOW and greet(place.host, place.port, pooler=False) is None:
        answer = silent
    # A node that stops, or whose VIP is missing, has findings of its own, which know about a switchover.
    moving = answer.outcome is Outcome.FAILED and (not answer.state or answer.state.startswith(STOPPING))
    return None if moving and not place.program else answer, None


def check(config: NodeConfig, names: Sequence[str] | None) -> Checked:
    """Log in through every port, and through those that clients write to also to these databases.

    :param names: None to see only whether the proxies answer.
    """
    stored, ports = records.read_object(PASSWORD_FILE), _ports(config)
    password, names = ("", None) if isinstance(stored, Unknown) else (stored["password"], names)
    with ThreadPoolExecutor(16) as pool:
        found = list(zip(ports, pool.map(lambda port: _judge(port, password, names), ports), strict=True))
    answers = {port["name"]: answer for port, (answer, _pem) in found if answer}
    certificates = {port["name"]: pem for port, (_answer, pem) in found if pem}
    direct = [(port, answer) for port, (answer, _pem) in found if answer and not port["tls"]]
    if busy := next((answer.outcome for _port, answer in direct if answer.outcome in BUSY), None):
        # A pooler does not say that PostgreSQL is full or slow, but waits or gives an error of its own.
        failed = [name for name in certificates if answers[name].outcome is Outcome.FAILED]
        answers |= {name: replace(answers[name], outcome=busy) for name in failed}
    if any(port.get("writes") and answer.outcome is Outcome.SERVED for port, answer in direct):
        # The standby has not replayed the probe's role, or its new password.
        answers |= {
            port["name"]: Answer() for port, one in direct if not port.get("writes") and one.state == WRONG_PASSWORD
        }
    return Checked(answers, certificates)


class Databases:
    """Picks the databases for each check, and repairs the logins of those that were created again."""

    def __init__(self, config: NodeConfig) -> None:
        self._config, self._logged = config, ErrorLog(LOG)
        self._existing: dict[str, tuple[int, bool]] | None = None
        self._turns, self._checks = itertools.count(), itertools.count()
        self._may_log_in = self._sparing = self._troubled = False
        self._failed: set[str] = set()
        self._due: set[str] = set()
        self.thread: threading.Thread | None = None

    def _may_have_changed(self) -> bool:
        with contextlib.suppress(OSError):
            return 0 <= time.time() - (self._config.instance.data / "base").stat().st_mtime < CREATE_SECONDS
        return False

    def poll(self, ask: Ask | None, *, due: bool) -> None:
        """Look for new databases. A lock on a catalog would hold up the observer, so mostly it asks nothing.

        :param ask: None unless this is the primary.
        :param due: ask even if no database has lately been created in the default tablespace.
        """
        if ask and not (due or (self._config.proxies and self._may_have_changed())):
            return
        declared = logins.Declared.read(ask) if ask and _ports(self._config) else None
        self._may_log_in, logged = next(iter(ask(PROBE) if ask and declared else ()), (False, False))
        self._sparing = logged and not self._config.proxies
        before, self._existing = self._existing or {}, declared.existing(ask) if ask and declared else None
        for name, (oid, granted) in (self._existing or {}).items():
            # A GRANT fails if another session changes the privileges too, so wait a poll for that one to finish.
            if before.get(name, (0,))[0] != oid or not (granted or before[name][1]):
                self._due.add(name)
        if declared and self._due and not (self.thread and self.thread.is_alive()):
            names, self._due = sorted(self._due & (self._existing or {}).keys()), set()
            self.thread = threading.Thread(target=self._repair, args=(declared, names), daemon=True)
            self.thread.start()

    def _repair(self, declared: logins.Declared, names: Sequence[str]) -> None:
        for name in names:
            with self._logged(f"logins to {name}"):
                if logins.repair(self._config.instance, declared, name):
                    LOG.warning("the logins to the database %s were set up again", name)

    def next(self) -> list[str] | None:
        """Return those that have failed, and one more in turn, so that the cost does not grow with their number."""
        if not self._may_log_in or (self._sparing and not self._troubled and next(self._checks) % LOGGED_TURNS):
            return None
        if not (names := list(self._existing or ())):
            return []
        self._due |= self._failed
        return list(dict.fromkeys([*sorted(self._failed & set(names)), names[next(self._turns) % len(names)]]))

    def note(self, checked: Checked) -> None:
        """Remember which have failed."""
        self._failed = {answer.database for answer in checked.answers.values()} - {DATABASE}
        self._troubled = any(answer.outcome is not Outcome.SERVED for answer in checked.answers.values())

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
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Any

from ...common.unknown import Unknown
from ...model.codes import Code
from ...model.vitals import NO_ANSWER
from ...postgres.local.ping import SSL_REQUEST
from ...proxy import logins
from ...proxy.probe import DATABASE, Answer, Outcome, Port
from ...runtime import records
from ...runtime.loop import ErrorLog
from ..config import PATH, NodeConfig

LOG = logging.getLogger("pgha-observer")
PASSWORD_FILE = PATH.with_name("probe.json")
ANSWER_SECONDS = 3.0
LOGIN_SECONDS = 5.0
CREATE_SECONDS = 5.0
"""From the new directory of a database to its commit."""
CANCEL_NOTHING = struct.pack("!IIii", 16, 80877102, -1, -1)
Ask = Callable[[str], list[Any]]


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
    declared = logins.Declared.read(ask) if config.proxies else None
    return list(declared.existing(ask)) if declared else None


@dataclass(frozen=True)
class Checked:
    """What the ports have answered.

    :ivar certificates: the one that each pooler presents, by the name of its port.
    """

    answers: dict[str, Answer]
    certificates: dict[str, str]

    def _is_up(self, port: Mapping[str, Any]) -> bool:
        return self.answers[port["name"]].outcome in (Outcome.SERVED, Outcome.FULL)

    def _failures(self, ports: Sequence[Mapping[str, Any]]) -> Iterator[dict[str, str]]:
        """Clients try every address in their connection string, so one that works is enough."""
        served = {
            (one["program"], one["port"]) for one in ports if one["program"] and one["entry"] and self._is_up(one)
        }
        for port in ports:
            answer = self.answers[port["name"]]
            if answer.outcome is Outcome.SERVED:
                continue
            if answer.outcome is Outcome.FULL:
                code = Code.PORT_FULL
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


def check(config: NodeConfig, names: Sequence[str] | None) -> Checked:
    """Log in through every port, and through those that clients write to also to these databases.

    :param names: None to see only whether the ports answer.
    """
    stored = records.read_object(PASSWORD_FILE)

    def judge(port: Mapping[str, Any]) -> tuple[Answer | None, str | None]:
        pem = greet(port["host"], port["port"], pooler=port["tls"])
        if pem is None:
            # A node's VIP that is missing has its own finding.
            return Answer(Outcome.FAILED, NO_ANSWER) if port["program"] else None, None
        if names is None or isinstance(stored, Unknown):
            return Answer(), pem
        own = names if port["entry"] and port.get("writes") else ()
        return Port(port["host"], port["port"], port["program"]).probe(stored["password"], LOGIN_SECONDS, own), pem

    with ThreadPoolExecutor(16) as pool:
        found = list(zip(_ports(config), pool.map(judge, _ports(config)), strict=True))
    answers = {port["name"]: answer for port, (answer, _pem) in found if answer}
    direct = (answer for port, (answer, _pem) in found if answer and not port["tls"])
    if any(answer.outcome is Outcome.FULL for answer in direct):
        # A pooler does not say that PostgreSQL is full, but waits or gives an error of its own.
        greeted = (port["name"] for port, (_answer, pem) in found if pem and port["tls"])
        failed = [name for name in greeted if answers[name].outcome is Outcome.FAILED]
        answers |= {name: replace(answers[name], outcome=Outcome.FULL) for name in failed}
    return Checked(answers, {port["name"]: pem for port, (_answer, pem) in found if pem and port["tls"]})


class Databases:
    """Picks the databases for each check, and repairs the logins of those that were created again."""

    def __init__(self, config: NodeConfig) -> None:
        self._config, self._logged = config, ErrorLog(LOG)
        self._existing: dict[str, tuple[int, bool]] | None = None
        self._turns = itertools.count()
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
        declared = logins.Declared.read(ask) if ask and self._config.proxies else None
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
                    LOG.warning("the logins to the database %s through the proxies were set up again", name)

    def next(self) -> list[str] | None:
        """Return those that have failed, and one more in turn, so that the cost does not grow with their number."""
        if not (names := list(self._existing or ())):
            return None if self._existing is None else []
        self._due |= self._failed
        return list(dict.fromkeys([*sorted(self._failed & set(names)), names[next(self._turns) % len(names)]]))

    def note(self, checked: Checked) -> None:
        """Remember which have failed."""
        self._failed = {answer.database for answer in checked.answers.values()} - {DATABASE}

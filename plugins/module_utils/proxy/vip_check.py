# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service pgha-vip-check: has keepalived or Pacemaker move the proxies' VIP if another host serves clients better.

A failure that the other hosts share moves nothing, and neither does a full pool or a stall. See docs/adr/proxies.md.
"""

from __future__ import annotations

import contextlib
import logging
import math
import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner, run
from ..common.settings_file import load_settings
from ..common.system.host_probes import is_local
from ..common.system.proc import text_of
from ..runtime import records
from ..runtime.journal import configure_logging
from ..runtime.sd_notify import keep_alive
from .installed import CONFIGURATION, FILES
from .probe import Answer, Outcome, Port

LOG = logging.getLogger("pgha-vip-check")
VERDICT = Path("/run/pgha-vip-check/verdict")
ATTRIBUTE = "pgha-proxy"
"""Where Pacemaker moves the VIP, it prefers a node without this attribute."""
TICK_SECONDS, HOLDER_SECONDS, IDLE_SECONDS = 0.5, 5.0, 30.0
OWN_SECONDS, OTHER_SECONDS = 5.0, 2.5
"""The other host has to be clearly faster, or a slow primary would move the VIP back and forth."""
HANDOVER_SECONDS, BARRED_SECONDS = 10.0, 300.0
LISTEN, ESTABLISHED = "0A", "01"
LIMITS = {"haproxy": (r"maxconn", 0.99), "pgpool": (r"num_init_children =", 1.0)}
"""At this share of this setting a proxy accepts no further connection. HAProxy counts some of its own checks too."""


@dataclass(frozen=True)
class Settings:
    """The service's file.

    :ivar ports: the ``port`` and the ``program`` of each proxy.
    :ivar peers: the addresses of the other proxy hosts.
    :ivar mover: ``keepalived`` or ``pacemaker``.
    """

    vip: str
    peers: list[str]
    ports: list[dict[str, str]]
    tolerance: float
    password: str = field(repr=False)
    mover: str = "keepalived"


@dataclass
class Decision:
    """Whether this host must leave the VIP to another. Pure."""

    tolerance: float
    leave: bool = False
    worse_since: float | None = None
    _left_at: float = -math.inf
    _barred_until: float = -math.inf
    _taken: bool = False

    def is_pending(self, now: float) -> bool:
        """Return whether the next probe may decide."""
        return self.worse_since is not None and not self.leave and now > self._barred_until

    def sound(self) -> None:
        """No port fails."""
        self.leave, self.worse_since, self._barred_until = False, None, -math.inf

    def shared(self, now: float) -> None:
        """A port fails, and no other host does better."""
        self.worse_since = None
        if self.leave and now - self._left_at > HANDOVER_SECONDS:
            # No host has taken the VIP, perhaps for lack of keepalived. Each attempt costs the working ports' clients.
            self.leave, self._barred_until = False, -math.inf if self._taken else now + BARRED_SECONDS

    def worse(self, began: float, now: float, *, stopped: bool, holds: bool) -> None:
        """A port fails that works on another host.

        :param stopped: it is closed, which no stall explains.
        """
        if self.leave:
            self._taken |= not holds
        elif self.worse_since is None:
            self.worse_since = began
        elif self.is_pending(now) and (stopped or now - self.worse_since > self.tolerance + 1):
            self.leave, self._left_at, self._taken = True, now, not holds


def _sockets(state: str) -> Iterator[int]:
    """Yield the local port of each TCP socket in a state that a process has. The kernel lists the listeners first."""
    for path in (Path("/proc/thread-self/net", name) for name in ("tcp", "tcp6")):
        if not path.exists():
            continue
        with path.open(encoding="ascii") as table:
            for fields in (line.split() for line in table if "local_address" not in line):
                if fields[3] == state and fields[9] != "0":
                    yield int(fields[1].rpartition(":")[2], 16)
                elif state == LISTEN:
                    break


def failing(answers: Mapping[int, Answer], programs: Mapping[int, str], full: Collection[str]) -> set[int]:
    """Return the ports whose failure no client has caused.

    :param full: the proxies that have all the connections that they accept.
    """
    full = {*full, *(programs[port] for port, answer in answers.items() if answer.outcome is Outcome.FULL)}
    # The others may stand behind HAProxy, and it passes on that PostgreSQL is full.
    if "haproxy" in full:
        return set()
    return {port for port, answer in answers.items() if answer.outcome is Outcome.FAILED and programs[port] not in full}


class Check:
    """Probes this host's ports, and after a failure those of the others."""

    def __init__(
        self, settings: Settings, configuration: Path = CONFIGURATION, holds: Callable[[str], bool] = is_local
    ) -> None:
        self.decision = Decision(settings.tolerance)
        self._settings, self._configuration, self._holds = settings, configuration, holds
        self._programs = {int(one["port"]): one["program"] for one in settings.ports}
        self._probed, self._closed, self._said = -math.inf, set[int](), ""
        self._answers: dict[int, Answer] = {}

    def _probe(self, hosts: Sequence[str], seconds: float) -> dict[str, dict[int, Answer]]:
        password, programs = self._settings.password, self._programs
        with ThreadPoolExecutor(len(hosts) * len(programs)) as pool:
            asked = {
                host: {
                    port: pool.submit(Port(host, port, name).probe, password, seconds)
                    for port, name in programs.items()
                }
                for host in hosts
            }
        return {host: {port: one.result() for port, one in ports.items()} for host, ports in asked.items()}

    def _full(self) -> Iterator[str]:
        accepted = [self._programs.get(port) for port in _sockets(ESTABLISHED)]
        for name, (setting, share) in LIMITS.items():
            limit = re.search(rf"(?m)^ *{setting} '?(\d+)", text_of(self._configuration / f"pgha-{name}" / FILES[name]))
            if limit and accepted.count(name) >= int(int(limit[1]) * share):
                yield name

    def _better(self, failed: set[int], *, holds: bool) -> str:
        """Return an address that serves one of these ports, and all that work here. Without the VIP, only it counts."""
        hosts = self._settings.peers if holds else [self._settings.vip]
        for host, answers in self._probe(hosts, OTHER_SECONDS).items():
            if {port for port, one in answers.items() if one.outcome in (Outcome.FAILED, Outcome.FULL)} < failed:
                return host
        return ""

    def _is_due(self, closed: set[int], *, holds: bool) -> bool:
        outcomes = {answer.outcome for answer in self._answers.values()}
        # The servers log each rejected login.
        watchful = (holds and Outcome.REJECTED not in outcomes) or self.decision.leave
        pause = HOLDER_SECONDS if watchful else IDLE_SECONDS
        now = time.monotonic()
        return closed != self._closed or now - self._probed >= pause or self.decision.is_pending(now)

    def step(self) -> None:
        """Probe, if that is due."""
        closed, holds = self._programs.keys() - _sockets(LISTEN), self._holds(self._settings.vip)
        if not self._is_due(closed, holds=holds):
            return
        began, self._closed = time.monotonic(), closed
        if closed:
            self._answers = dict.fromkeys(closed, Answer(Outcome.FAILED, "nothing listens"))
        else:
            self._answers = self._probe(["127.0.0.1"], OWN_SECONDS)["127.0.0.1"]
        suspect = any(answer.outcome is Outcome.FAILED for answer in self._answers.values())
        failed = closed or failing(self._answers, self._programs, list(self._full()) if suspect else ())
        better = self._better(failed, holds=holds) if failed else ""
        self._probed = time.monotonic()
        if better:
            self.decision.worse(began, self._probed, stopped=bool(closed), holds=holds)
        elif failed:
            self.decision.shared(self._probed)
        else:
            self.decision.sound()
        self._log(failed, better)

    def _log(self, failed: set[int], better: str) -> None:
        errors = "; ".join(
            f"{self._programs[port]} on port {port}: {self._answers[port].error}" for port in sorted(failed)
        )
        if self.decision.leave:
            text = f"leaving the VIP to another host: {errors}"
        elif failed:
            text = f"{errors}; {f'{better} does better' if better else 'no other host does better'}"
        else:
            text = "no port of this host fails" if self._said else ""
        if text != self._said:
            LOG.warning("%s", text)
        self._said = text


class Attribute:
    """Tells Pacemaker the verdict."""

    def __init__(self, runner: Runner = run) -> None:
        self._runner, self._told, self._again = runner, False, -math.inf

    def tell(self, *, leave: bool, now: float) -> None:
        """Do so after a change, and from time to time: Pacemaker may be down, and forgets it when it restarts."""
        if leave != self._told or now >= self._again:
            argv, done = ["attrd_updater", f"--name={ATTRIBUTE}", "--update=leave" if leave else "--delete"], False
            with contextlib.suppress(PghaError):
                done = self._runner(argv, timeout=OWN_SECONDS).rc == 0
            self._told, self._again = leave, now + (IDLE_SECONDS if done else HOLDER_SECONDS)


def main(arguments: Sequence[str]) -> int:
    """Run until killed. The argument is the file with the settings."""
    configure_logging()
    settings = load_settings(Settings, Path(arguments[0]))
    check, attribute, published = Check(settings), Attribute(), ""
    while True:
        keep_alive()
        check.step()
        if (verdict := "leave" if check.decision.leave else "stay") != published:
            records.publish(VERDICT, f"{verdict}\n")
            published = verdict
        if settings.mover == "pacemaker":
            attribute.tell(leave=check.decision.leave, now=time.monotonic())
        time.sleep(TICK_SECONDS)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes that run during a fault: a writer, a reader, an observer per node, and one for the VIPs.

Each writes its own file. The files are read while they grow, and checked with `history`.
"""

import math
import os
import subprocess
import sys
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill import history
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import (
    Attempt,
    Outcome,
    Sample,
    State,
)

from ..servers.lab import patient, wait_until
from .client import SHOP
from .records import Holding, Reading, holdings, lost_in_between, read_outage, readings, two_holders

PACKAGE = __package__ or ""


class GrowingFile[Record]:
    """A file that another process appends to, read incrementally."""

    def __init__(self, path: Path, parse: Callable[[str], list[Record]]) -> None:
        self.path = path
        self.parse = parse
        self.offset = 0
        self.records: list[Record] = []

    def read(self) -> list[Record]:
        """Return all records so far."""
        if self.path.exists():
            with self.path.open("rb") as file:
                file.seek(self.offset)
                data = file.read()
            complete = data[: data.rfind(b"\n") + 1]
            self.offset += len(complete)
            self.records += self.parse(complete.decode())
        return self.records


@dataclass(frozen=True)
class Endpoints:
    """The addresses of the observed cluster.

    :ivar servers: the addresses of each database node, by network.
    :ivar write: the write VIP, in the network ``public``. Without one, the writer tries each node in turn.
    :ivar read: the read VIP, in the same network; empty if there is none.
    :ivar replication: the replication VIP; empty if there is none.
    """

    servers: Mapping[str, Mapping[str, str]]
    write: str
    read: str
    replication: str
    password: str
    port: int = 5432
    entry: tuple[str, int] | None = None
    """The address and port that the writer uses instead of the write VIP."""
    database: str = SHOP
    user: str = SHOP


@dataclass
class Traffic:
    """The running clients and observers.

    :ivar interval: the seconds between two commits of the writer, and between two queries of the reader, if not their
        own defaults.
    :ivar eager: the writer retries a silent address ten times a second, and not once.
    :ivar reconnects: it also needs new connections.
    """

    place: Endpoints
    directory: Path
    name: str
    seconds: float = 3600.0
    answer_seconds: float = 1.0
    interval: float | None = None
    eager: bool = False
    reconnects: bool = False
    processes: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.directory.mkdir(parents=True)
        self._ledger = GrowingFile(self.directory / "writer", history.attempts)
        self._readings = GrowingFile(self.directory / "reader", readings)
        self._samples = {
            server: GrowingFile(self.directory / f"observer-{server}", history.samples) for server in self.place.servers
        }
        self._holdings = [
            GrowingFile(self.directory / f"holders-{network}", holdings) for network in ("public", "replication")
        ]

    def __enter__(self) -> Traffic:
        try:
            self._start_all()
            wait_until(lambda: self.acknowledged_since(0), 30, "the writer's first commit")
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def _start_all(self) -> None:
        place, port = self.place, str(self.place.port)
        every_node = ",".join(addresses["public"] for addresses in place.servers.values())
        address, entry = place.entry or (place.write or every_node, place.port)
        pace = ["--interval", str(self.interval)] if self.interval else []
        words = ["--address", address, "--port", str(entry), "--answer-seconds", str(self.answer_seconds)]
        words += ["--eager"] * self.eager + ["--reconnect"] * self.reconnects
        self._start("writer", "writer", [*words, *pace, "--name", self.name], "--ledger")
        if place.read:
            self._start("reader", "reader", ["--address", place.read, "--port", port, *pace])
        for server, addresses in place.servers.items():
            words = [word for address in addresses.values() for word in ("--address", address)]
            self._start("observer", f"observer-{server}", ["--server", server, "--port", port, *words])
        for network, virtual in (("public", [place.write, place.read]), ("replication", [place.replication])):
            words = [word for address in virtual if address for word in ("--address", address)]
            if not words:
                continue
            for server, addresses in place.servers.items():
                words += ["--server", f"{server}={addresses[network]}"]
            self._start("holders", f"holders-{network}", words)

    def _start(self, program: str, name: str, words: Sequence[str], option: str = "--record") -> None:
        argv = [sys.executable, "-m", f"{PACKAGE}.{program}", *words, option, str(self.directory / name)]
        argv += ["--seconds", str(patient(self.seconds))]
        environment = {
            **os.environ,
            "PGDATABASE": self.place.database,
            "PGUSER": self.place.user,
            "PGPASSWORD": self.place.password,
            "PYTHONPATH": os.pathsep.join(path for path in sys.path if path),
        }
        with (self.directory / f"{name}.log").open("wb") as log:
            self.processes[name] = subprocess.Popen(argv, env=environment, stdout=log, stderr=log)

    def stop(self) -> None:
        """Stop all processes. If one has already exited, the test fails."""
        ended = {name: process.poll() for name, process in self.processes.items()}
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            process.wait(timeout=30)
        self.processes = {}
        for name, status in ended.items():
            log = (self.directory / f"{name}.log").read_text(encoding="utf-8", errors="replace")
            assert status is None, f"{name} exited early with status {status}: {log[-2000:]}"

    def ledger(self) -> list[Attempt]:
        """Return all attempts so far."""
        return self._ledger.read()

    def readings(self) -> list[Reading]:
        """Return all queries of the reader so far."""
        return self._readings.read()

    def samples(self) -> list[Sample]:
        """Return all samples of the nodes so far."""
        return [sample for file in self._samples.values() for sample in file.read()]

    def holdings(self) -> list[Holding]:
        """Return all samples of the VIPs so far."""
        return [holding for file in self._holdings for holding in file.read()]

    def acknowledged_since(self, moment: float) -> int:
        """Return how many commits that began after a moment were acknowledged."""
        return sum(
            1 for attempt in self.ledger() if attempt.outcome is Outcome.ACKNOWLEDGED and attempt.started > moment
        )

    def accepting_since(self, moment: float) -> set[str]:
        """Return the nodes that accepted a write in a sample that began after a moment."""
        return {one.server for one in self.samples() if one.state is State.ACCEPTS and one.started > moment}

    def last(self, server: str) -> Sample | None:
        """Return the latest sample of a node."""
        return next(iter(self._samples[server].read()[-1:]), None)

    def terms_since(self, moment: float) -> set[tuple[str, str]]:
        """Return the nodes and terms that accepted a write in a sample that began after a moment."""
        return {(one.server, one.term) for one in self.samples() if one.state is State.ACCEPTS and one.started > moment}

    def holder(self, address: str) -> tuple[str, ...]:
        """Return the nodes that most recently answered for an address."""
        seen = [holding for holding in self.holdings() if holding.address == address]
        return seen[-1].holders if seen else ()

    def wait_writes(self, moment: float, deadline: float, what: str) -> None:
        """Wait until commits are acknowledged again: 50 of them, not just one that slipped through."""
        wait_until(lambda: self.acknowledged_since(moment) >= 50, deadline, what)

    def outages(self, begin: float) -> tuple[float, float]:
        """Return the longest write outage and read outage since the fault at ``begin``; NaN without a read VIP."""
        now = time.monotonic()
        reads = read_outage(self.readings(), begin, now) if self.place.read else math.nan
        return history.write_outage(self.ledger(), begin, now), reads

    def check_guarantees(
        self, rows: Sequence[int], shared: Collection[str] = (), *, asynchronous: bool = False, resumed: bool = False
    ) -> None:
        """Fail unless every safety guarantee has held.

        :param rows: the numbers of this writer's rows that the cluster has now.
        :param shared: VIPs that two nodes may have answered for.
        :param asynchronous: replication was asynchronous, so a failover may lose the latest commits.
        :param resumed: an old primary resumed without having been fenced. It may commit locally until it is demoted.
        """
        ledger = self.ledger()
        lost = (lost_in_between if asynchronous else history.lost_commits)(ledger, rows)
        assert not lost, f"{len(lost)} acknowledged commits are lost, starting with: {lost[:10]}"
        impossible = history.impossible_rows(ledger, rows)
        assert not impossible, f"rows exist that were never committed: {impossible[:10]}"
        both = history.two_writers(self.samples())
        assert resumed or not both, f"two nodes accepted writes at the same time: {both[:3]}"
        double = [one for one in two_holders(self.holdings()) if one.address not in shared]
        assert not double, f"two nodes answered for one address: {double[:3]}"

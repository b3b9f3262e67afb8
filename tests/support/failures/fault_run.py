# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One fault under client load: measures the outage, and checks the safety guarantees after the recovery."""

import contextlib
import itertools
import json
import math
import re
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome, State

from ..clients.traffic import Traffic
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until

PAUSE_SECONDS = 4
"""A primary that waited until it had given a standby up would pause for longer."""


@dataclass
class Measurement:
    """The effect of a fault. It is reported, never asserted."""

    fault: str
    primary: str
    primary_after: str = ""
    write_outage: float = 0.0
    read_outage: float = 0.0
    healthy_after: float = 0.0
    commits: int = 0
    commands: list[str] = field(default_factory=list)


@dataclass
class FaultRun:
    """A healthy cluster under client load, ready for a fault.

    :ivar shared: VIPs that two nodes may answer for during this fault.
    :ivar asynchronous: replication is asynchronous, so a failover may lose the latest commits.
    :ivar resumed: the old primary resumes without having been fenced.
    """

    cluster: Cluster
    traffic: Traffic
    primary: Server
    standby: Server
    measured: Measurement
    fault_time: float = 0.0
    shared: set[str] = field(default_factory=set)
    asynchronous: bool = False
    resumed: bool = False

    def mark_fault(self) -> None:
        """Record the time just before the fault."""
        self.fault_time = time.monotonic()

    def writes_return(self, deadline: float) -> None:
        """Wait for commits from now on; earlier ones may have succeeded while the fault was taking effect."""
        try:
            self.traffic.wait_writes(
                time.monotonic(), deadline + self.cluster.stack.lease_seconds, "clients commit again"
            )
        except AssertionError as late:
            raise AssertionError(f"{late}\n{self.cluster.diagnostics()}") from None

    def primary_is(self, server: Server, deadline: float = 30) -> None:
        """Wait until only this node accepts writes and answers for the primary's VIPs."""
        since = time.monotonic()

        def alone() -> bool:
            # Only the last second: a primary demoted for a disk or network fault accepts writes until the demotion.
            return self.traffic.accepting_since(max(since, time.monotonic() - 1)) == {server.name}

        wait_until(alone, deadline, f"{server.name} accepts writes")
        for network, address in (("public", self.cluster.write), ("replication", self.cluster.replication)):
            # A node cannot answer over a cut cable, and not every stack has both VIPs.
            if not address or network in server.cuts():
                continue

            def answers(address: str = address) -> bool:
                return self.traffic.holder(address) == (server.name,)

            wait_until(answers, deadline, f"{server.name} answers for {address}")

    def watch(self, seconds: float) -> None:
        """Wait until every observer has taken a sample at least this many seconds from now."""
        until = time.monotonic() + seconds

        def sampled() -> bool:
            last = [self.traffic.last(name) for name in self.traffic.place.servers]
            return all(one is not None and one.started > until for one in last)

        wait_until(sampled, seconds + 30, "the observers have new samples")

    def must_stay(self, seconds: float = 8) -> None:
        """Observe for longer than a failover takes; fail unless the primary has run undisturbed all the time."""
        self.watch(seconds)
        terms = self.traffic.terms_since(0)
        assert {name for name, _term in terms} == {self.primary.name}, f"writes were accepted by {terms}"
        assert len(terms) == 1, f"PostgreSQL on the primary was restarted or promoted again: {terms}"

    def must_not_have_paused(self) -> None:
        """Fail if a commit was not acknowledged, or clients have waited for one as long as for a lost standby."""
        # Without a VIP, the writer has first tried the nodes in turn.
        since = itertools.dropwhile(lambda attempt: attempt.outcome is not Outcome.ACKNOWLEDGED, self.traffic.ledger())
        failed = [attempt for attempt in since if attempt.outcome is not Outcome.ACKNOWLEDGED]
        assert not failed, failed[:3]
        outage = self.traffic.outages(self.fault_time)[0]
        assert outage < PAUSE_SECONDS, f"no commit for {outage:.1f} s"

    def came_back(self, server: Server) -> bool:
        """Return whether a node that was down since the fault is back; fencing powers it on again."""
        seen = [one for one in self.traffic.samples() if one.server == server.name and one.started > self.fault_time]
        states = [one.state for one in seen]
        if self.cluster.stack.reads_on_standbys:
            return not {State.SILENT, State.DOWN}.isdisjoint(states) and states[-1] is State.STANDBY
        # PostgreSQL runs on one node only, so all that can be observed of the other is that it has booted.
        return State.SILENT in states and states[-1] is State.DOWN

    def assert_no_writes(self) -> None:
        """Fail if any node has accepted a write since the fault took effect."""
        # A sample that was in progress during the injection proves nothing.
        accepting = self.traffic.accepting_since(self.fault_time + 1)
        assert not accepting, f"{accepting} accept writes"


class FaultLog:
    """All fault runs of a test session."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.measured: list[Measurement] = []
        self.notes: list[str] = []
        self.kept: dict[str, int] = {}

    @contextlib.contextmanager
    def run(self, cluster: Cluster, fault: str, **clients: object) -> Iterator[FaultRun]:
        """Provide client load for a fault; afterwards recover the cluster and check everything that was observed.

        :param clients: attributes of the traffic.
        """
        cluster.wait_healthy()
        primary = cluster.primary()
        measured = Measurement(fault, primary.name)
        # The name is used in SQL statements and in paths.
        traffic = cluster.traffic(re.sub(r"[^a-z0-9]+", "-", fault))
        vars(traffic).update(clients)
        with traffic:
            shared = {str(getattr(cluster, kind)) for kind in cluster.stack.shared}
            run = FaultRun(cluster, traffic, primary, cluster.other(primary), measured, shared=shared)
            yield run
            measured.commands = cluster.recover()
            measured.healthy_after = time.monotonic() - run.fault_time
            # The load continues until here, so that the recovery is also loaded and observed.
            run.traffic.wait_writes(time.monotonic(), 10, "clients commit on the recovered cluster")
            measured.write_outage, measured.read_outage = traffic.outages(run.fault_time)
            measured.commits = traffic.acknowledged_since(0)
            measured.primary_after = cluster.primary().name
        traffic.check_guarantees(cluster.rows(traffic), run.shared, asynchronous=run.asynchronous, resumed=run.resumed)
        self.must_have_kept(cluster.written())
        self.measured.append(measured)
        self.path.parent.mkdir(parents=True, exist_ok=True)
        self.path.write_text(json.dumps([asdict(one) for one in self.measured], indent=1) + "\n", encoding="utf-8")

    def forget_rows(self) -> None:
        """Stop expecting the rows of earlier runs, which a restore has discarded."""
        self.kept = {}

    def must_have_kept(self, rows: dict[str, int]) -> None:
        """Fail if the primary lacks rows of an earlier run, as it would after a faulty rebuild."""
        gone = {
            writer: (count, rows.get(writer, 0)) for writer, count in self.kept.items() if rows.get(writer, 0) < count
        }
        assert not gone, f"rows of earlier runs are missing (before, now): {gone}"
        self.kept = rows

    def table(self) -> list[str]:
        """Return the measurements as a table."""
        lines = [f"{'fault':34} {'primary':>8} {'writes':>8} {'reads':>8} {'healthy':>8} {'commits':>8}  commands"]
        for one in self.measured:
            moved, commands = f"{one.primary}>{one.primary_after}", ", ".join(one.commands) or "-"
            seconds = (one.write_outage, one.read_outage, one.healthy_after)
            times = "".join(f" {'-':>8}" if math.isnan(value) else f" {value:7.1f}s" for value in seconds)
            lines.append(f"{one.fault:34} {moved:>8}{times} {one.commits:8}  {commands}")
        return [*lines, *self.notes]

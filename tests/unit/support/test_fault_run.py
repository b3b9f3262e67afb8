# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a fault run concludes from its observers' records."""

import time
from collections.abc import Sequence
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Sample, State, to_line
from ansible_collections.pgha.cluster.tests.support.clients.records import (
    Holding,
)
from ansible_collections.pgha.cluster.tests.support.clients.traffic import Endpoints, Traffic
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultRun, Measurement
from ansible_collections.pgha.cluster.tests.support.fakes.labs import server
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

WRITE, READ = "10.78.0.100", "10.78.0.101"
# Later than anything that a run waits for.
LATE = time.monotonic() + 3600


def accepts(name: str, term: str, at: float) -> Sample:
    """Return a sample of a node that accepted a write."""
    return Sample(name, State.ACCEPTS, at, at + 0.01, term)


@pytest.fixture
def run(tmp_path: Path) -> FaultRun:
    """A run on two nodes, without any samples yet."""
    servers = {name: Server(tmp_path, server(name, 11 + number)) for number, name in enumerate(("n1", "n2"))}
    place = Endpoints({name: one.addresses for name, one in servers.items()}, WRITE, READ, "", "secret")
    cluster = Cluster(Example("pacemaker", prefix="10.78"), tmp_path)
    traffic = Traffic(place, tmp_path / "traffic", "paper")
    return FaultRun(cluster, traffic, servers["n1"], servers["n2"], Measurement("paper", "n1"))


def note(run: FaultRun, *samples: Sample) -> None:
    """Write samples to the observers' files."""
    for sample in samples:
        with (run.traffic.directory / f"observer-{sample.server}").open("a", encoding="utf-8") as record:
            record.write(to_line(sample))


STANDBY = Sample("n2", State.STANDBY, LATE, LATE)


def test_an_undisturbed_primary_passes(run: FaultRun) -> None:
    note(run, accepts("n1", "a", 1), accepts("n1", "a", LATE), STANDBY)
    run.must_stay()


@pytest.mark.parametrize(
    "samples",
    [
        # It was restarted; the other node accepted a write; neither did.
        [accepts("n1", "a", 1), accepts("n1", "b", LATE), STANDBY],
        [accepts("n1", "a", LATE), accepts("n2", "b", 5), STANDBY],
        [Sample("n1", State.REFUSES, LATE, LATE, "a"), STANDBY],
    ],
)
def test_a_disturbed_primary_fails(run: FaultRun, samples: Sequence[Sample]) -> None:
    note(run, *samples)
    with pytest.raises(AssertionError, match=r"writes were accepted by|was restarted or promoted again"):
        run.must_stay()


def test_the_latest_sample_counts(run: FaultRun) -> None:
    assert run.traffic.last("n1") is None
    note(run, accepts("n1", "a", 1), Sample("n1", State.DOWN, 2, 2))
    seen = run.traffic.last("n1")
    assert seen is not None
    assert seen.state is State.DOWN


def test_two_holders_of_a_vip_fail_unless_it_is_declared_shared(run: FaultRun) -> None:
    with (run.traffic.directory / "holders-public").open("w", encoding="utf-8") as record:
        record.write(to_line(Holding(READ, 1, ("n1", "n2"))))
    run.traffic.check_guarantees([], {READ})
    with pytest.raises(AssertionError, match="two nodes answered for one address"):
        run.traffic.check_guarantees([])
    with pytest.raises(AssertionError, match="two nodes answered for one address"):
        run.traffic.check_guarantees([], {WRITE})

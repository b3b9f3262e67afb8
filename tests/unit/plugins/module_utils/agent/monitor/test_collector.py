# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state collector, and how it is wired to the action executor."""

import json
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import config_of
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres, Witness
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.collector import StateCollector
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.health_query import standby_names
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.postgres_monitor import PostgresMonitor
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.probes import Probes
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.daemon import node_components
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProof, SyncProofHolder
from ansible_collections.pgha.cluster.tests.support.fakes.agents import settings

from tests.support.fakes.server import FakeProcesses, FakeRunner, FakeSession, Settings, observed

STOPPED = json.dumps({"running": False, "state": "shut down", "clean": True, "timeline": 1, "checkpoint": 900})


class Harness:
    """A collector on a node whose PostgreSQL is stopped."""

    def __init__(self) -> None:
        self.now, self.woken = 100.0, 0
        runner = FakeRunner({"control": Completed(0, STOPPED, "")})
        self.collector = StateCollector(
            lambda wake: PostgresMonitor(
                Settings(),
                ("n1", "n2"),
                FakeProcesses(None),  # type: ignore[arg-type]
                SyncProofHolder(),
                runner=runner,
                connect=lambda: FakeSession(lambda *_words: []),
                wake=wake,
                clock=lambda: self.now,
            ),
            lambda wake, silent_for: Probes(
                Settings(uses_vrrp=True, fencing=False),
                runner=runner,
                silent_for=silent_for,
                wake=wake,
                clock=lambda: self.now,
                keepalived=lambda: True,
            ),
            clock=lambda: self.now,
        )

    def wake(self) -> None:
        self.woken += 1


def test_a_snapshot_combines_the_poll_and_the_probes() -> None:
    harness = Harness()
    assert not harness.collector.collect(None).polled
    harness.collector.monitor.run_once()
    harness.collector.vrrp_changed("watch", "BACKUP")
    snapshot = harness.collector.collect(None)
    assert snapshot.polled
    assert (snapshot.postgres, snapshot.clean, snapshot.received) == (Postgres.STOPPED, True, 900)
    # The client network is pinged in a thread, whose result may or may not be in yet.
    assert (snapshot.witness, snapshot.answers) == (Witness.ALIVE, True)
    assert harness.collector.facts() == {
        "behind_bytes": None,
        "complaint": "",
        "vrrp": "BACKUP",
        "fence_device": "unknown",
    }


def test_the_heartbeat_age_grows_between_ticks() -> None:
    harness = Harness()
    harness.now += 7
    assert harness.collector.silent_for() == 7
    harness.collector.collect(observed(silent_for=0.5))
    harness.now += 2
    assert harness.collector.silent_for() == 2.5


def test_the_loop_is_woken_only_after_the_start() -> None:
    harness = Harness()
    harness.collector.monitor.run_once()
    assert harness.woken == 0
    harness.collector.start(harness.wake)
    harness.collector.vrrp_changed("watch", "MASTER")
    harness.collector.close()
    harness.collector.monitor.workers[0].thread.join(10)
    assert harness.woken >= 1


def test_executor_and_collector_share_the_sync_proof(tmp_path: Path) -> None:
    collector, executor, vip_manager = node_components(
        config_of(settings(run_directory=str(tmp_path))), runner=FakeRunner()
    )
    executor._server.sync_proof.proven(SyncProof(Postmaster(1, 1), standby_names("n2"), 5))
    assert collector.monitor._sync_proof.proof is not None
    vip_manager.update(observed())
    vip_manager.stop()
    assert (tmp_path / "write").read_text() == "0\n"
    collector.close()

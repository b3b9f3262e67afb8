# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asynchronous replication: a failover may lose the latest commits, a switchover loses none."""

import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import boot_and_confirm, written
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import must_accept_a_loss_by_name
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


@pytest.fixture(name="asynchronous", scope="module")
def _asynchronous(clients: Cluster) -> Iterator[Cluster]:
    """The cluster in ``async`` mode for the tests of this module."""
    with clients.deployed(pgha_replication_mode="async"):
        yield clients
    # After the change back: replication is synchronous again, and all configuration files are valid.
    assert clients.status()["redundant"] is True
    wrong = "SELECT count(*) FROM pg_file_settings WHERE error IS NOT NULL"
    assert [clients.must_sql(server, wrong) for server in clients.servers()] == ["0", "0"]


def test_status_reports_an_asynchronous_standby_as_redundant(asynchronous: Cluster) -> None:
    report = asynchronous.status()
    assert (report["mode"], report["redundant"], report["state"]) == ("async", True, "ok"), report
    assert "the last commits" in asynchronous.playbooks.must("deploy", "--check").output


def test_a_frozen_standby_blocks_no_commit(asynchronous: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(asynchronous, "async, standby frozen") as run:
        run.mark_fault()
        with faults.frozen(run.standby):
            run.traffic.wait_writes(time.monotonic(), 10, "clients commit")
            # Not because the standby was dropped: its WAL sender has not timed out yet.
            assert asynchronous.standbys(run.primary)
            run.must_stay()


def test_a_switchover_loses_nothing(asynchronous: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(asynchronous, "async, switchover") as run:
        run.mark_fault()
        asynchronous.playbooks.must("switchover")
        run.primary_is(run.standby)


def test_a_failover_loses_only_the_latest_commits(asynchronous: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(asynchronous, "async, primary's power cut") as run:
        run.asynchronous = True
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            run.primary_is(run.standby)


def test_an_old_primary_that_returns_alone_is_not_promoted(asynchronous: Cluster) -> None:
    """The standby was promoted, accepted writes and is now lost, so the old primary's CIB is stale."""
    asynchronous.wait_healthy()
    old = asynchronous.primary()
    new = asynchronous.other(old)
    with faults.power_cut(old):
        wait_until(lambda: asynchronous.roles()[new.name] == "primary", 60, f"{new.name} is primary")
        row = written(asynchronous, new)
        with faults.bmc_dead(new), faults.power_cut(new):
            boot_and_confirm(asynchronous, old, new, 120)
            refused = asynchronous.playbooks.run("failover", pgha_target=old.name)
            assert refused.rc != 0
            assert "which may be stale" in refused.output, refused.output[-3000:]
    old.must(f"stonith_admin --history {new.name} --cleanup")
    asynchronous.recover()
    assert [asynchronous.must_sql(server, row, SHOP) for server in asynchronous.servers()] == ["t", "t"]


def test_a_node_that_returns_alone_is_promoted_when_the_operator_accepts_the_loss(asynchronous: Cluster) -> None:
    """In this mode no stored state allows a promotion, so the operator's decision must be sufficient."""
    must_accept_a_loss_by_name(asynchronous)

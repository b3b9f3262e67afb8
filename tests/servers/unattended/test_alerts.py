# SPDX-License-Identifier: GPL-3.0-or-later
"""The alerts of ``pgha_hooks`` on every stack."""

import json
import socket
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring.events import Kind
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import HOOK_LOG, WEBHOOK_PORT

pytestmark = [pytest.mark.on("pacemaker_unattended", "vote_unattended"), pytest.mark.usefixtures("healed")]
KEYS = {"cluster", "server", "node", "number", "time", "at", "kind", "severity", "text", "alert"}


@pytest.fixture(name="webhook")
def _webhook(clients: Cluster) -> Iterator[Listener]:
    """The receiver, from a moment at which every earlier event has been sent."""
    clients.wait_healthy()
    wait_until(lambda: all(health.state(one).get("redundant") for one in clients.servers()), 30, "all is reported")
    with Listener(f"{clients.prefix}.2.1", WEBHOOK_PORT) as listener:
        yield listener
    assert all(json.loads(body).keys() >= KEYS for body in listener.bodies), listener.bodies


def received(webhook: Listener) -> list[tuple[str, str]]:
    """Return the kind and the node of the common events, without pgha-agent's own."""
    events = sorted(map(json.loads, webhook.bodies), key=lambda one: one["time"])
    return [(one["kind"], one["node"]) for one in events if one["kind"].upper() in Kind.__members__]


def test_a_power_cut_is_reported_and_heals_without_a_playbook(
    clients: Cluster, fault_log: FaultLog, webhook: Listener
) -> None:
    with fault_log.run(clients, "power cut, unattended") as run:
        old, new = run.primary.name, run.standby.name
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            wait_until(lambda: ("redundancy_lost", new) in received(webhook), 20, "the loss of redundancy is reported")
        clients.wait_healthy(120)
    assert not run.measured.commands
    expected = [("fenced", old), ("failover", new), ("redundancy_lost", new), ("rejoin_started", old)]
    expected += [("rejoined", old), ("redundancy_restored", new)]
    wait_until(lambda: set(expected) <= set(received(webhook)), 20, f"all of {expected} have arrived")
    assert sorted(received(webhook)) == sorted(expected)
    assert json.loads(run.standby.must(f"grep '\"failover\"' {HOOK_LOG} | tail -n 1")) in map(
        json.loads, webhook.bodies
    )
    assert f"failover: {new} has taken over from {old}" in run.standby.must("pgha events")


def test_a_switchover_is_no_failover(clients: Cluster, webhook: Listener) -> None:
    new = clients.other(clients.primary())
    clients.playbooks.must("switchover")
    wait_until(lambda: ("switchover", new.name) in received(webhook), 10, "the switchover is reported")
    assert not {kind for kind, _node in received(webhook)} & {"failover", "fenced", "rejoin_started", "no_primary"}


def test_failed_fencing_is_reported_once(clients: Cluster, fault_log: FaultLog, webhook: Listener) -> None:
    with fault_log.run(clients, "fencing fails") as run:
        run.mark_fault()
        with faults.bmc_blind(run.primary), faults.power_cut(run.primary):
            wait_until(lambda: ("fencing_failed", run.primary.name) in received(webhook), 90, "the failure is reported")
            check = run.standby.ssh("pgha check")
            assert (check.rc, f"fencing of {run.primary.name} failed" in check.stdout) == (2, True), check
            wait_until(lambda: ("no_primary", run.primary.name) in received(webhook), 60, "no primary is reported")
            gave_up = "journalctl -u pacemaker --since -3min | grep -q 'Too many failures'"
            if clients.stack.service == "pacemaker":
                wait_until(lambda: run.standby.ssh(gave_up).rc == 0, 90, "Pacemaker has stopped its quick retries")
            run.primary.bmc_start()
            run.writes_return(120)
        clients.wait_healthy(120)
    assert received(webhook).count(("fencing_failed", run.primary.name)) == 1


def test_lost_quorum_is_reported(clients: Cluster, webhook: Listener) -> None:
    primary = clients.primary()
    standby = clients.other(primary)
    # Fencing would end the node before it has reported either.
    with faults.bmc_blind(standby):
        with faults.partitioned(standby, primary, clients.lab["vote1"]):
            wait_until(lambda: ("quorum_lost", standby.name) in received(webhook), 60, "the loss is reported")
            assert standby.ssh("pgha check").rc == 2
        wait_until(lambda: ("quorum_restored", standby.name) in received(webhook), 60, "its return is reported")
    clients.wait_healthy(120)


def test_a_dead_webhook_delays_neither_the_failover_nor_the_other_hooks(clients: Cluster, fault_log: FaultLog) -> None:
    for server in clients.servers():
        # A minimal mailer that delivers to a local mailbox.
        server.install("dma")
        server.must("rm -f /var/mail/root")
    # It accepts connections and never answers.
    with socket.create_server((f"{clients.prefix}.2.1", WEBHOOK_PORT)), fault_log.run(clients, "dead webhook") as run:
        since = time.time()
        run.mark_fault()
        with faults.power_cut(run.primary):
            run.writes_return(60)
            mail = "grep -c '^Subject: .pgha. .*: failover' /var/mail/root"
            wait_until(lambda: run.standby.ssh(mail).stdout.strip() == "1", 20, "the mail has come")
            [failover] = [one for one in health.events(run.standby, since) if one["kind"] == "failover"]
            assert failover in map(json.loads, run.standby.must(f"cat {HOOK_LOG}").splitlines())
        clients.wait_healthy(120)
        timed_out = "journalctl -u pgha-observer | grep 'the alert hook webhook failed: timed out'"
        wait_until(lambda: run.standby.ssh(timed_out).rc == 0, 20, "the webhook has timed out")
    assert run.standby.must(f"stat -c %U {HOOK_LOG}") in ("hacluster", "pgha-agent")

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All other reasons to refuse a switchover under Pacemaker that can be produced on real nodes.

Not covered: a standby that streams on another timeline, and one whose lag the primary does not know. PostgreSQL
stays in either state only for a moment.
"""

import contextlib
import datetime
import shlex
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.maintenance import WINDOW, window_xml
from ansible_collections.pgha.cluster.tests.support.failures.abandoned_timeline import move_aside, promoted_by_hand
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import State, must_refuse_switchover
from ansible_collections.pgha.cluster.tests.support.failures.pacemaker import in_maintenance
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def unproven_standby(cluster: Cluster) -> Iterator[None]:
    """A standby whose data is not marked as verified; in maintenance mode, or Pacemaker would stop it."""
    standby = cluster.other(cluster.primary())
    with in_maintenance(cluster):
        standby.must(f"crm_attribute --node {standby.name} --name pgha-data --delete")
        try:
            yield
        finally:
            standby.must(f"crm_attribute --node {standby.name} --name pgha-data --update ready")


@contextlib.contextmanager
def unguarded_standby(cluster: Cluster) -> Iterator[None]:
    """A standby without the pgha-current attribute, so its CIB may be stale."""
    standby = cluster.other(cluster.primary())
    standby.must("systemctl stop pgha-guard && attrd_updater --name pgha-current --delete")
    try:
        yield
    finally:
        standby.must("systemctl start pgha-guard")
        wait_until(lambda: "yes" in standby.must("attrd_updater --name pgha-current --query"), 30, "it is set again")


@contextlib.contextmanager
def failed_standby(cluster: Cluster) -> Iterator[None]:
    """A standby with a failed action; in maintenance mode, or it would stay stopped until the failure expires."""
    standby = cluster.other(cluster.primary())
    with in_maintenance(cluster):
        standby.must(f"crm_resource --fail --resource postgresql --node {standby.name}")
        wait_until(lambda: "postgresql" in failures(cluster), 30, "the cluster has noticed it")
        try:
            yield
        finally:
            standby.must(f"crm_resource --cleanup --resource postgresql --node {standby.name}")
            wait_until(lambda: "postgresql" not in failures(cluster), 30, "the failure is cleared")


def failures(cluster: Cluster) -> str:
    """Return Pacemaker's failed actions."""
    return cluster.primary().must("crm_mon -1 --include=none,failures")


@contextlib.contextmanager
def late_standby(cluster: Cluster) -> Iterator[None]:
    """A standby that lags far behind but is still connected."""
    primary, standby = cluster.primary(), cluster.other(cluster.primary())
    with cluster.reconfigured(pgha_postgresql_settings={"wal_sender_timeout": "10min"}), contextlib.ExitStack() as undo:
        undo.callback(standby.must, "pkill -CONT -f 'postgres.*walreceiver'")
        standby.must("pkill -STOP -f 'postgres.*walreceiver'")
        # No synchronous commit, which would block: the lag must be the only reason for the refusal.
        written = (
            "SELECT count(pg_logical_emit_message(false, 'far', repeat('x', 1048576))) FROM generate_series(1, 24)"
        )
        cluster.must_sql(primary, f"SET synchronous_commit = local; {written}", timeout=60)
        yield


@contextlib.contextmanager
def interrupted_switchover(cluster: Cluster, minutes: int = 5) -> Iterator[None]:
    """Maintenance mode for this many more minutes, as left by a switchover that was interrupted on both nodes."""
    primary = cluster.primary()
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=minutes)
    primary.must(f"cibadmin --create --scope=crm_config --xml-text={shlex.quote(window_xml(until))}")
    try:
        yield
    finally:
        mark = shlex.quote(f'<cluster_property_set id="{WINDOW}"/>')
        primary.must(f"cibadmin --delete --scope=crm_config --xml-text={mark}")
        cluster.wait_healthy()


@contextlib.contextmanager
def no_quorum(cluster: Cluster) -> Iterator[None]:
    """The standby is shut down cleanly, and the witness is down too."""
    standby, vote = cluster.other(cluster.primary()), cluster.lab["vote1"]
    standby.must("systemctl stop pacemaker corosync-qdevice corosync", timeout=120)
    vote.must("systemctl stop corosync-qnetd")
    try:
        lost = "corosync-quorumtool -s | grep -q 'Quorate: *No'"
        wait_until(lambda: cluster.primary().ssh(lost).rc == 0, 60, "the primary has no quorum")
        yield
    finally:
        vote.must("systemctl start corosync-qnetd")
        standby.must("systemctl start corosync && systemctl start corosync-qdevice pacemaker", timeout=120)
        cluster.recover()


@contextlib.contextmanager
def two_primaries(cluster: Cluster) -> Iterator[None]:
    """A standby that was promoted by hand, bypassing the cluster."""
    standby = cluster.other(cluster.primary())
    with promoted_by_hand(cluster, standby) as timeline:
        yield
    move_aside(standby, timeline)


REFUSALS: dict[str, tuple[State, str]] = {
    "the standby is not proven": (unproven_standby, "is not verified; rebuild it first"),
    "the standby may be stale": (unguarded_standby, "pgha-guard has not set pgha-current on"),
    "the standby has failed": (failed_standby, "operations have failed on"),
    "the standby is far behind": (late_standby, "bytes behind; wait until it has caught up"),
    "another one is under way": (interrupted_switchover, "is in progress or was interrupted"),
    "there is no quorum": (no_quorum, "have no quorum"),
    "there are two primaries": (two_primaries, "both accept writes"),
}


@pytest.mark.parametrize("reason", [pytest.param(reason, id=reason.replace(" ", "-")) for reason in REFUSALS])
def test_a_switchover_is_refused(clients: Cluster, reason: str) -> None:
    state, message = REFUSALS[reason]
    must_refuse_switchover(clients, state, "", [message])


def test_an_expired_maintenance_rule_does_not_block_a_switchover(clients: Cluster) -> None:
    clients.wait_healthy()
    with interrupted_switchover(clients, minutes=-5):
        report = clients.status()
        assert report["state"] == "ok", report
        clients.playbooks.must("switchover")
        assert not clients.stack.in_switchover(clients.primary()), "the maintenance rule is still in the CIB"


def test_a_switchover_without_a_primary_is_refused(clients: Cluster) -> None:
    clients.wait_healthy()
    server = clients.primary()
    server.must("crm_resource --resource postgresql-clone --meta --set-parameter target-role --parameter-value Stopped")
    try:
        wait_until(lambda: "primary" not in clients.roles().values(), 60, "there is no primary")
        refused = clients.playbooks.run("switchover")
        assert refused.rc != 0
        assert "No reachable node accepts writes" in refused.output, refused.output[-3000:]
    finally:
        server.must("crm_resource --resource postgresql-clone --meta --delete-parameter target-role")
        clients.recover()

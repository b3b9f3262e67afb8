# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults and operator actions on a Pacemaker cluster, each undone afterwards."""

import contextlib
import re
from collections.abc import Iterator

from ..clients.client import SHOP
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from . import faults
from .fault_cases import boot_and_confirm, written
from .fault_run import FaultLog


@contextlib.contextmanager
def standby_told(cluster: Cluster, begin: str, end: str) -> Iterator[None]:
    """Run a command on the standby, and afterwards the command that undoes it.

    :param begin: the command; in both commands, ``{}`` is replaced with the standby's name.
    """
    standby = cluster.other(cluster.primary())
    standby.must(begin.format(standby.name))
    try:
        yield
    finally:
        standby.must(end.format(standby.name))
        cluster.wait_healthy()


def in_maintenance(cluster: Cluster) -> contextlib.AbstractContextManager[None]:
    """Put the standby into maintenance mode."""
    return standby_told(cluster, "crm --force node maintenance {}", "crm node ready {}")


@contextlib.contextmanager
def back_alone(cluster: Cluster) -> Iterator[tuple[Server, Server, str]]:
    """Lose the standby, let the primary commit alone, then bring back only the standby, with the primary proven off.

    Yields the primary, the standby, and a query for a row that only the primary has.
    """
    cluster.wait_healthy()
    old = cluster.primary()
    new = cluster.other(old)
    with faults.power_cut(new):
        wait_until(lambda: not cluster.standbys(old), 60, "the primary is alone")
        row = written(cluster, old)
        with faults.bmc_blind(old), faults.power_cut(old):
            boot_and_confirm(cluster, new, old, 120)
            wait_until(lambda: cluster.roles()[new.name] in ("standby", "primary"), 120, "its PostgreSQL runs")
            yield old, new, row


def must_accept_a_loss_by_name(cluster: Cluster) -> None:
    """Lose the node with the latest commits permanently; the other must be promoted once the operator accepts it."""
    with back_alone(cluster) as (old, new, lost):
        other = cluster.playbooks.run("failover", pgha_target=new.name, pgha_accept_loss=old.name)
        assert other.rc != 0, "the name of another node was accepted"
        assert re.search(rf"{new.name} is known to have is \d+ seconds old", other.output), other.output[-3000:]
        cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
        assert cluster.roles()[new.name] == "primary"
        assert new.ssh("test -e /var/lib/pgha/PGSQL.lock").rc == 0, "without PGSQL.lock it would return as a standby"
        assert cluster.must_sql(new, lost, SHOP) == "f"
        kept = written(cluster, new)
    # The old primary returns with commits that no other node has; it must not become primary again.
    new.must(f"stonith_admin --history {old.name} --cleanup")
    cluster.recover()
    assert cluster.primary().name == new.name
    assert [cluster.must_sql(server, lost, SHOP) for server in cluster.servers()] == ["f", "f"]
    assert [cluster.must_sql(server, kept, SHOP) for server in cluster.servers()] == ["t", "t"]


def must_fail_over_to_a_lagging_standby(cluster: Cluster, fault_log: FaultLog, standby: Server) -> None:
    """Crash the primary while a standby lacks acknowledged commits; it must be promoted, and have them."""
    with fault_log.run(cluster, "crash while the successor lags") as run:
        run.mark_fault()
        # Its WAL sender stays stopped, so the commits never reach its socket.
        sender = cluster.must_sql(
            run.primary, f"SELECT pid FROM pg_stat_replication WHERE application_name = '{standby.name}'"
        )
        run.primary.must(f"kill -STOP {sender}")
        row = written(cluster, run.primary)
        with faults.killed(run.primary, "postgres"):
            run.writes_return(60)
            run.primary_is(standby)
        assert cluster.must_sql(standby, row, SHOP) == "t"

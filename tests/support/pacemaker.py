# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is done to a cluster under pacemaker, and taken back."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

from . import faults
from .client import DATABASE
from .cluster import Cluster
from .lab import Server, wait_until
from .strikes import boot_and_vouch, written


@contextlib.contextmanager
def standby_told(cluster: Cluster, begin: str, end: str) -> Iterator[None]:
    """Run a command about the standby on it, and afterwards the one that takes it back.

    :param begin: where ``{}`` stands for the standby's name, as in the other one.
    """
    standby = cluster.other(cluster.primary())
    standby.must(begin.format(standby.name))
    try:
        yield
    finally:
        standby.must(end.format(standby.name))
        cluster.wait_whole()


def in_maintenance(cluster: Cluster) -> contextlib.AbstractContextManager[None]:
    """Somebody works on the standby."""
    return standby_told(cluster, "crm --force node maintenance {}", "crm node ready {}")


@contextlib.contextmanager
def back_alone(cluster: Cluster) -> Iterator[tuple[Server, Server, str]]:
    """A standby that was lost first, and is back without its primary: that one had gone on alone, and is proven off.

    Gives the primary, the standby, and a query for a row that the primary alone has.
    """
    cluster.wait_whole()
    old = cluster.primary()
    new = cluster.other(old)
    with faults.power_cut(new):
        wait_until(lambda: not cluster.followers(old), 60, "the primary is alone")
        row = written(cluster, old)
        with faults.bmc_blind(old), faults.power_cut(old):
            boot_and_vouch(cluster, new, old, 120)
            wait_until(lambda: cluster.roles()[new.name] in ("standby", "primary"), 120, "its PostgreSQL runs")
            yield old, new, row


def must_accept_a_loss_by_name(cluster: Cluster) -> None:
    """Lose the server with the last commits for good; fail unless the other one goes on as soon as a person says so."""
    with back_alone(cluster) as (old, new, lost):
        other = cluster.playbooks.run("failover", pgha_target=new.name, pgha_accept_loss=old.name)
        assert other.rc != 0, "somebody else's name was taken for its own"
        assert re.search(r"n. is known to have is \d+ seconds old", other.output), other.output[-3000:]
        cluster.playbooks.must("failover", pgha_target=new.name, pgha_accept_loss=new.name)
        assert cluster.roles()[new.name] == "primary"
        assert new.ssh("test -e /var/lib/pgha/PGSQL.lock").rc == 0, "lost in its turn, it would come back as a standby"
        assert cluster.must_sql(new, lost, DATABASE) == "f"
        kept = written(cluster, new)
    # The old primary is back, with commits that nobody else has: it may not have its way.
    new.must(f"stonith_admin --history {old.name} --cleanup")
    cluster.make_whole()
    assert cluster.primary().name == new.name
    assert [cluster.must_sql(server, lost, DATABASE) for server in cluster.servers()] == ["f", "f"]
    assert [cluster.must_sql(server, kept, DATABASE) for server in cluster.servers()] == ["t", "t"]

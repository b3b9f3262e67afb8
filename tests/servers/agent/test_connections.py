# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-agent keeps working when clients hold every connection, which soon happens while commits are blocked."""

import contextlib
from collections.abc import Iterator

import psycopg2
import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("keepalived_faults"), pytest.mark.usefixtures("healed")]


@contextlib.contextmanager
def all_connections_taken(cluster: Cluster, server: Server) -> Iterator[None]:
    """Open client connections until the node refuses more; close them all afterwards."""
    words = {"dbname": SHOP, "user": SHOP, "password": cluster.password, "sslmode": "require"}
    with contextlib.ExitStack() as taken:
        with pytest.raises(psycopg2.OperationalError, match=r"connection slots|too many clients"):
            while True:
                taken.callback(psycopg2.connect(host=server.addresses["public"], connect_timeout=10, **words).close)
        yield


def test_the_primary_continues_without_its_standby(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "all connections taken, standby's power cut") as run:
        with all_connections_taken(clients, run.primary):
            run.mark_fault()
            with faults.power_cut(run.standby):
                run.writes_return(60)
        run.primary_is(run.primary)


def test_a_standby_full_of_readers_is_promoted(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "all connections taken, primary's power cut") as run:
        with contextlib.ExitStack() as readers:
            readers.enter_context(all_connections_taken(clients, run.standby))
            run.mark_fault()
            with faults.power_cut(run.primary):
                wait_until(lambda: clients.roles()[run.standby.name] == "primary", 60, "the standby is promoted")
                readers.close()
                run.writes_return(30)
        run.primary_is(run.standby)

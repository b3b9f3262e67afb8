# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that hold every connection, as they soon do while commits wait, do not keep the agent from its work."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import psycopg2
import pytest
from ansible_collections.pgha.cluster.tests.support import faults
from ansible_collections.pgha.cluster.tests.support.client import DATABASE, USER
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.strikes import full_only
from ansible_collections.pgha.cluster.tests.support.trial import Book

pytestmark = [pytest.mark.scenarios("keepalived", "vote"), pytest.mark.usefixtures("healed"), full_only]


@contextlib.contextmanager
def all_connections_taken(cluster: Cluster, server: Server) -> Iterator[None]:
    """Connect to a server as a client until it takes no more; afterwards all of them are closed."""
    words = {"dbname": DATABASE, "user": USER, "password": cluster.password, "sslmode": "require"}
    with contextlib.ExitStack() as taken:
        with pytest.raises(psycopg2.OperationalError, match=r"connection slots|too many clients"):
            while True:
                taken.callback(psycopg2.connect(host=server.addresses["public"], connect_timeout=10, **words).close)
        yield


def test_the_primary_goes_on_without_its_standby(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "all connections taken, standby's power cut") as trial:
        with all_connections_taken(clients, trial.primary):
            trial.strike()
            with faults.power_cut(trial.standby):
                trial.writes_return(60)
        trial.primary_is(trial.primary)


def test_a_standby_full_of_readers_is_promoted(clients: Cluster, book: Book) -> None:
    with book.trial(clients, "all connections taken, primary's power cut") as trial:
        with contextlib.ExitStack() as readers:
            readers.enter_context(all_connections_taken(clients, trial.standby))
            trial.strike()
            with faults.power_cut(trial.primary):
                wait_until(lambda: clients.roles()[trial.standby.name] == "primary", 60, "the standby is promoted")
                readers.close()
                trial.writes_return(30)
        trial.primary_is(trial.standby)

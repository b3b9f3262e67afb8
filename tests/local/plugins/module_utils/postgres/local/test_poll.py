# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: what clients lock or use up stops neither the poll nor the write probe."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.link import open_session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.poll import Poller
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.write_probe import PLAIN_QUERY, WriteProbe
from ansible_collections.pgha.cluster.tests.support.local.locks import catalogs_locked
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def poller_of(server):
    return contextlib.closing(Poller(lambda: open_session(server.login)))


def test_both_nodes_are_polled_while_catalog_locks_keep_new_sessions_out():
    with local_postgres() as primary:
        standby = primary.standby()
        with poller_of(primary) as first, poller_of(standby) as second:
            wait_until(lambda: second.poll().streaming and first.poll().confirmed("n2"), 30, "it streams")
            with catalogs_locked(primary, "pg_authid", "pg_auth_members", "pg_database", replayed_on=standby):
                with pytest.raises(PghaError, check=lambda error: "lock timeout" in error.said):
                    first.ask("SELECT FROM pg_roles")
                assert first.poll().confirmed("n2") and second.poll().streaming


def test_clients_that_fill_the_lock_table_and_every_slot_make_no_primary_sick():
    with local_postgres("max_connections = 2", "superuser_reserved_connections = 0") as server:
        probe = WriteProbe(
            (PLAIN_QUERY, ()), lambda **own: Session(**server.login, **own), lambda: True, lambda: None, slow_seconds=15
        )
        assert probe.run_once().works
        with Session(**server.login) as client, poller_of(server) as poller:
            assert not poller.poll().recovering
            session = poller.session
            with pytest.raises(PghaError, check=lambda error: "out of shared memory" in error.said):
                client.ask("SELECT count(pg_advisory_lock(n)) FROM generate_series(1, 1000000) AS n", seconds=60)
            with contextlib.suppress(PghaError):
                client.ask("SELECT count(pg_advisory_lock(-n)) FROM generate_series(1, 10) AS n")
            result = probe.run_once()
            assert (result.works, "out of shared memory" in result.message) == (True, True)
            with pytest.raises(PghaError, check=lambda error: "out of shared memory" in error.said):
                poller.ask("SELECT FROM pg_roles")
            assert not poller.poll().recovering and poller.session is session

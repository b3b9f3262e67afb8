# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The function of the write probe reaches the file system of every tablespace, without DDL."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.write_probe import PROBE_QUERY, of_rows
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

SQL = (PROJECT / "roles/failover_agent/files/pgha.sql").read_text()
FILES = "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relname ~ '^alive_' ORDER BY oid"


@pytest.fixture(scope="module")
def server():
    with local_postgres("autovacuum = off") as primary:
        primary.must("/bin/mkdir", "far")
        primary.sql("CREATE ROLE pgha_agent LOGIN", "CREATE DATABASE pgha")
        primary.sql(f"CREATE TABLESPACE far LOCATION '{primary.directory}/far'")
        # The table of a cluster that an earlier release has deployed.
        primary.sql("CREATE SCHEMA pgha; CREATE UNLOGGED TABLE pgha.alive_1663 (at timestamptz)", SQL, database="pgha")
        yield primary


@pytest.fixture
def session(server):
    with Session(**{**server.login, "user": "pgha_agent"}, dbname="pgha") as agent:
        assert probe(agent).works
        yield agent


def probe(session):
    return of_rows(session.ask(PROBE_QUERY, ("n1",)))


def sizes(server):
    return {file: (server.data / file).stat().st_size for file in server.sql(FILES, database="pgha").split()}


def test_each_probe_extends_the_same_files_and_a_vacuum_empties_them_under_an_old_snapshot(server, session):
    with Session(**server.login, dbname="pgha") as reader:
        reader.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        for vacuum in ("", "", "VACUUM (TRUNCATE off)", "", "VACUUM"):
            server.sql(vacuum, database="pgha")
            before = sizes(server)
            assert probe(session).works
            after = sizes(server)
            assert len(after) == 2 and all(size > before.get(file, size) for file, size in after.items())
        assert set(before.values()) == {0}


def test_a_tablespace_that_cannot_be_opened_fails_the_probe_until_it_is_back(server, session):
    (server.directory / "far").rename(server.directory / "gone")
    try:
        with Session(**server.login, dbname="pgha") as fresh:
            result = probe(fresh)
    finally:
        (server.directory / "gone").rename(server.directory / "far")
    assert not result.works and "tablespace far" in result.message
    assert probe(session).works

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status findings and deploy refusals for the settings and slots of a real server."""

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.operations.settings import refuse_too_few
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import info
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import configured
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import (
    Answer,
    Expected,
    Messages,
    discover,
    on_topic,
)
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres


@pytest.fixture(name="shared", scope="module")
def _shared() -> Iterator[LocalPostgres]:
    settings = ("wal_level = logical", "max_replication_slots = 20", "max_prepared_transactions = 2")
    with local_postgres(*settings) as server:
        # Treat the test server's configuration as the deployed one.
        (server.data / "conf.d").mkdir()
        (server.data / "postgresql.conf").rename(server.data / "conf.d" / "50-pgha.conf")
        (server.data / "postgresql.conf").write_text("include_dir = 'conf.d'\n")
        with (server.data / "conf.d" / "50-pgha.conf").open("a") as conf:
            conf.write("fsync = on\n")
        server.sql("CREATE ROLE app", "SELECT pg_reload_conf()")
        yield server


@pytest.fixture(name="server")
def _server(shared: LocalPostgres) -> Iterator[LocalPostgres]:
    yield shared
    shared.sql(
        "ALTER SYSTEM RESET ALL",
        "DELETE FROM pg_db_role_setting",
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots",
    )
    (shared.data / "conf.d" / "99-own.conf").unlink(missing_ok=True)


def observed(server: LocalPostgres) -> dict[str, Any]:
    return info.observe(server.instance)


def judged(server: LocalPostgres, stack: str = "pacemaker") -> Messages:
    expected = Expected("demo", stack, "sync", {}, "", frozenset(), False, "play ")
    return on_topic(Topic.SETTINGS, [Answer("n1", True, observed(server), {}, {}, ())], expected)


def test_nothing_is_said_of_what_a_deploy_has_set(server: LocalPostgres) -> None:
    assert judged(server) == Messages()


@pytest.mark.parametrize(
    ("statement", "said"),
    [
        ("ALTER ROLE app SET synchronous_commit = 'no'", "synchronous_commit is no on n1 (by ALTER ROLE app)"),
        ("ALTER ROLE app SET \"Synchronous_Commit\" = 'FALSE'", "(by ALTER ROLE app)"),
        ("ALTER ROLE ALL SET synchronous_commit = 0", "(by ALTER ROLE ALL)"),
        ("ALTER DATABASE template1 SET synchronous_commit = 'Local'", "(by ALTER DATABASE template1)"),
        ("ALTER ROLE app IN DATABASE postgres SET synchronous_commit = 'Remote_Write'", "app IN DATABASE postgres"),
        ("ALTER SYSTEM SET full_page_writes = 'n'", "full_page_writes is n on n1 (by ALTER SYSTEM)"),
        ("ALTER SYSTEM SET hot_standby = 'f'", "hot_standby is f on n1"),
        ("ALTER SYSTEM SET wal_receiver_status_interval = '100ms'", "confirms no commit"),
        ("ALTER SYSTEM SET synchronous_standby_names = ''", "synchronous_standby_names is empty on n1"),
        ("ALTER SYSTEM SET primary_conninfo = 'password=secret'", "primary_conninfo is set on n1"),
        ("ALTER SYSTEM SET max_connections = 50", "may not start again"),
    ],
)
def test_a_problem_is_named_and_its_next_step_ends_it(server: LocalPostgres, statement: str, said: str) -> None:
    server.sql(statement)
    report = judged(server)
    assert [said in problem for problem in report.problems] == [True], report
    assert "secret" not in str(observed(server))
    server.sql(*report.steps[0].removeprefix("on n1: ").split("; "))
    assert judged(server) == Messages()


def test_the_superuser_s_own_value_hides_nothing(server: LocalPostgres) -> None:
    server.sql("ALTER SYSTEM SET synchronous_commit = off", "ALTER ROLE postgres SET synchronous_commit = on")
    assert "synchronous_commit is off" in str(judged(server).problems)


def test_alter_system_that_outranks_the_deploy_is_a_warning(server: LocalPostgres) -> None:
    server.sql("ALTER SYSTEM SET shared_buffers = '32MB'", "ALTER SYSTEM SET work_mem = '1MB'")
    assert [warning.partition(",")[0] for warning in judged(server).warnings] == [
        "shared_buffers is 32MB on n1 (by ALTER SYSTEM)"
    ]


def test_pgha_agent_uses_alter_system_itself(server: LocalPostgres) -> None:
    server.sql("ALTER SYSTEM SET primary_slot_name = 'pgha_n1'")
    assert judged(server, "vote") == Messages()


def test_a_file_that_outranks_the_deploy_s_is_named(server: LocalPostgres) -> None:
    (server.data / "conf.d" / "99-own.conf").write_text("Recovery_Min_Apply_Delay = 1h\nwal_level = minimal\n")
    report = judged(server)
    assert "99-own.conf" in report.problems[0]
    assert report.warnings[0].startswith("recovery_min_apply_delay is 1h on n1")


def test_each_slot_that_a_failover_would_lose_is_a_warning(server: LocalPostgres) -> None:
    server.sql(
        "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')",
        "SELECT pg_create_physical_replication_slot(name) FROM unnest('{barman,pgha_n2}'::text[]) AS name",
    )
    report = judged(server)
    assert [warning.partition(" on n1")[0] for warning in report.warnings] == [
        "the physical replication slot barman",
        "the logical replication slot cdc",
    ]
    assert not report.problems
    assert judged(server, "drbd") == Messages(), "they move with the disk"


def refusal(server: LocalPostgres, **settings: object) -> str:
    """Return why a deploy does not take the data over, by its files alone."""
    postgres = {"stored": configured.stored(server.data), "version": server.version}
    wanted = {"max_replication_slots": 10, "wal_level": "replica", **settings}
    try:
        refuse_too_few(discover([{"name": "n1", "postgres": postgres, "settings": wanted}, {"name": "n2"}]), {"n1"})
    except PghaError as refused:
        return str(refused.as_result()["msg"])
    return ""


def test_a_database_is_not_taken_over_with_too_few_slots(server: LocalPostgres) -> None:
    server.sql("SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 10) AS n")
    assert "set max_replication_slots to 11 or more" in refusal(server), "the standby needs one, too"
    assert not refusal(server, max_replication_slots="11")
    server.sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')")
    assert "logical replication slots cdc" in refusal(server, max_replication_slots=12)
    assert not refusal(server, max_replication_slots=12, wal_level="Logical")


def test_nor_with_too_few_origins_or_prepared_transactions(server: LocalPostgres) -> None:
    server.sql(
        "SELECT pg_replication_origin_create('o' || n) FROM generate_series(1, 3) AS n",
        "SELECT pg_replication_origin_advance(roname, '0/1') FROM pg_replication_origin",
        *("BEGIN", "PREPARE TRANSACTION 'one'", "CHECKPOINT"),
    )
    try:
        assert "3 replication origins" in refusal(server, max_replication_slots=2, max_active_replication_origins=2)
        assert "1 prepared transactions" in refusal(server)
    finally:
        drop = "SELECT pg_replication_origin_drop(roname) FROM pg_replication_origin"
        server.sql("ROLLBACK PREPARED 'one'", drop, "CHECKPOINT")


def test_a_time_zone_that_only_one_node_has_is_reported(server: LocalPostgres) -> None:
    def warnings(*nodes: dict[str, Any]) -> list[str]:
        answers = [Answer(f"n{number}", True, node, {}, {}, ()) for number, node in enumerate(nodes, 1)]
        expected = Expected("demo", "pacemaker", "sync", {}, "", frozenset(), False, "play ")
        return list(on_topic(Topic.SETTINGS, answers, expected).warnings)

    without = observed(server)
    (server.data / "conf.d" / "99-own.conf").write_text("timezone = 'Asia/Tokyo'\n")
    own = observed(server)
    assert [warning.partition(",")[0] for warning in warnings(own, without)] == [
        "a configuration file of n1 sets timezone"
    ]
    assert not warnings(own, own)

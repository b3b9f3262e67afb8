# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a server, from query results captured on PostgreSQL 15 and 17."""

import json
import shutil
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Topic
from ansible_collections.pgha.cluster.plugins.module_utils.operations.settings import refuse_too_few
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, info, parse, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import HALF_REWOUND, REPLAYS
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import (
    Answer,
    Expected,
    Messages,
    discover,
    on_topic,
)
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

FIXTURES = Path(__file__).resolve().parents[4] / "fixtures" / "postgres"
VERSIONS = ("15", "17")
PENDING = {
    "longest_transaction_seconds": 1.5,
    "backups": 0,
    "restart_pending": ["max_connections"],
    "restart_lowers": ["max_connections"],
    "reload_pending": False,
    "archive_waits": 12,
}


def described(version: str, situation: str) -> dict[str, Any]:
    answers = json.loads((FIXTURES / version / f"rows-{situation}.json").read_text())
    answers[0][0]["age_seconds"] = 2.5
    return info.running(None, [*answers, [PENDING]])


def observed(tmp_path: Path, version: str = "15", situation: str = "stopped-primary") -> dict[str, Any]:
    """Observe a directory whose control data are the captured ones."""
    data = tmp_path / "main"
    (data / "global").mkdir(parents=True, exist_ok=True)
    (data / "global" / "pg_control").touch()
    (data / "PG_VERSION").write_text(f"{version}\n")
    (tmp_path / "pg_controldata").touch()
    printed = (FIXTURES / version / f"controldata-{situation}.txt").read_text()

    def tool(
        argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        return Completed(0, printed, "")

    return info.observe(Instance(str(data), str(tmp_path), socket_directory="/nowhere", owner=""), runner=tool)


@pytest.mark.parametrize("version", VERSIONS)
def test_a_primary_with_its_standby(version: str) -> None:
    found = described(version, "primary")
    assert (found["role"], found["accepts_writes"], found["timeline"]) == ("primary", True, 1)
    assert (found["version"], found["synchronous_standby_names"]) == (int(version), "n2")
    (replica,) = found["replicas"]
    assert (replica["name"], replica["state"], replica["sync_state"]) == ("n2", "streaming", "sync")
    assert replica["lag_bytes"] == 0
    (slot,) = found["slots"]
    assert (slot["name"], slot["active"], slot["wal_status"]) == ("pgha_n2", True, "reserved")
    assert found["settings"]["data_checksums"] == "on"
    assert (found["restart_pending"], found["reload_pending"]) == (["max_connections"], False)
    assert (found["longest_transaction_seconds"], found["backups"], found["archive_waits"]) == (1.5, 0, 12)


@pytest.mark.parametrize("version", VERSIONS)
def test_a_standby_that_has_caught_up(version: str) -> None:
    found = described(version, "standby")
    assert (found["role"], found["accepts_writes"], found["streaming"]) == ("standby", False, True)
    assert (found["lag_bytes"], found["lag_seconds"], found["sync_state"]) == (0, 0.0, None)
    assert found["upstream"] == "/run/postgresql"


@pytest.mark.parametrize("version", VERSIONS)
def test_a_standby_that_received_and_did_not_replay(version: str) -> None:
    found = described(version, "standby-lagging")
    assert found["lag_bytes"] > 0
    assert found["lag_seconds"] > 0
    assert found["lsn"] == found["receive_lsn"] != found["replay_lsn"]


@pytest.mark.parametrize("version", VERSIONS)
def test_a_standby_without_a_primary_has_unknown_lag(version: str) -> None:
    found = described(version, "standby-alone")
    assert (found["streaming"], found["lag_seconds"], found["upstream"]) == (False, None, None)


@pytest.mark.parametrize("version", VERSIONS)
def test_right_after_its_promotion_a_primary_is_on_the_new_timeline(version: str) -> None:
    found = described(version, "promoted")
    assert (found["role"], found["timeline"]) == ("primary", 2)


def test_a_standby_that_replays_the_wal_of_its_clone_is_reported_as_replaying() -> None:
    answers = json.loads((FIXTURES / "15" / "rows-standby-alone.json").read_text())
    for replays, problem in ((False, ""), (True, REPLAYS)):
        answers[0][0] |= {"age_seconds": 2.5, "replays": replays}
        assert info.running(None, [*answers, [PENDING]])["problem"] == problem


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("situation", ["stopped-primary", "stopped-standby", "crashed-primary", "crashed-standby"])
def test_a_stopped_server_is_described_by_its_control_data(tmp_path: Path, version: str, situation: str) -> None:
    found = observed(tmp_path, version, situation)
    assert (found["role"], found["running"], found["accepts_writes"]) == ("stopped", False, False)
    assert found["system_identifier"].isdigit()
    assert (found["version"], found["problem"]) == (int(version), "")
    assert found["control"]["checksums"] is True
    written = parse.control((FIXTURES / version / f"controldata-{situation}.txt").read_text()).checkpoint_time
    assert found["age_seconds"] == pytest.approx(time.time() - written, abs=60)


def test_stopped_and_running_servers_have_the_same_keys(tmp_path: Path) -> None:
    assert set(observed(tmp_path)) == set(described("15", "primary"))


def test_an_unresponsive_server_is_not_reported_as_stopped(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(*_: object) -> None:
        raise PghaError("PostgreSQL does not respond.", said="no response within 5 seconds")

    monkeypatch.setattr(pgdata, "postmaster_pid", lambda _: 1)
    monkeypatch.setattr(gateway, "query", silent)
    found = observed(tmp_path)
    (tmp_path / "main/postmaster.pid").write_text("1\n/d\n1\n5432\n/run\n*\n  1 2\nready   \n")
    assert observed(tmp_path)["problem"] == found["problem"]
    assert (found["role"], found["running"], found["accepts_writes"]) == ("not answering", True, False)
    (tmp_path / "main/postmaster.pid").write_text("1\n/d\n1\n5432\n/run\n*\n  1 2\nstarting\n")
    assert observed(tmp_path)["problem"] == REPLAYS
    assert found["problem"] == "no response within 5 seconds"


def test_updated_binaries_are_a_pending_restart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = [*json.loads((FIXTURES / "15" / "rows-primary.json").read_text()), [PENDING]]
    answers[0][0]["age_seconds"] = 2.5
    monkeypatch.setattr(gateway, "query", lambda *_: [*answers, [], [{"unarchived": 0}]])
    program, update = tmp_path / "postgres", tmp_path / "postgres.dpkg-new"
    for place in (program, update):
        shutil.copy2("/bin/sleep", place)
    with subprocess.Popen([program, "60"]) as server:
        monkeypatch.setattr(pgdata, "postmaster_pid", lambda _: server.pid)
        before = observed(tmp_path)["restart_pending"]
        update.replace(program)
        after = observed(tmp_path)["restart_pending"]
        server.kill()
    assert (before, after) == (["max_connections"], ["max_connections", "an update of its programs"])
    assert not pgdata.outdated(server.pid), "it has ended"


def test_an_updated_library_is_a_pending_restart(tmp_path: Path) -> None:
    lines = Path("/proc/self/maps").read_text().splitlines()
    library, update = tmp_path / "libm.so.6", tmp_path / "update"
    for place in (library, update):
        shutil.copy2(next(line.split()[-1] for line in lines if "libm.so" in line), place)
    with subprocess.Popen(["sleep", "60"], env={"LD_PRELOAD": str(library)}) as server:
        wait_until(lambda: str(library) in Path(f"/proc/{server.pid}/maps").read_text(), 10, "it is loaded")
        before = pgdata.outdated(server.pid)
        update.replace(library)
        after = pgdata.outdated(server.pid)
        server.kill()
    assert (before, after) == ([], ["an update of libraries that it uses"])


def test_an_interrupted_rewind_is_reported(tmp_path: Path) -> None:
    assert observed(tmp_path)["problem"] == ""
    (tmp_path / "main.pgha-rewind.json").write_text(json.dumps({"inode": (tmp_path / "main").stat().st_ino}))
    assert observed(tmp_path)["problem"] == HALF_REWOUND


def test_a_placeholder_directory_holds_no_data(tmp_path: Path) -> None:
    (tmp_path / "PG_VERSION").write_text("17\n")
    found = info.observe(Instance(str(tmp_path), str(tmp_path), socket_directory="/nowhere", owner=""))
    assert (found["role"], found["system_identifier"], found["problem"]) == ("none", None, "")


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


def observed_settings(server: LocalPostgres) -> dict[str, Any]:
    return info.observe(server.instance)


def judged(server: LocalPostgres, stack: str = "pacemaker") -> Messages:
    expected = Expected("demo", stack, "sync", {}, "", frozenset(), False, "play ")
    return on_topic(Topic.SETTINGS, [Answer("n1", True, observed_settings(server), {}, {}, ())], expected)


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
    assert "secret" not in str(observed_settings(server))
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
    postgres = {"stored": info.stored_objects(server.data), "version": server.version}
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
    assert ("logical replication slots cdc" in refusal(server, max_replication_slots=12)) == (server.version < 19)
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

    without = observed_settings(server)
    (server.data / "conf.d" / "99-own.conf").write_text("timezone = 'Asia/Tokyo'\n")
    own = observed_settings(server)
    assert [warning.partition(",")[0] for warning in warnings(own, without)] == [
        "a configuration file of n1 sets timezone"
    ]
    assert not warnings(own, own)


def test_programs_in_another_directory_are_a_pending_restart(tmp_path: Path) -> None:
    old, new, current = (tmp_path / name for name in ("old", "new", "current"))
    for place in (old, new):
        shutil.copy2("/bin/sleep", place)
    current.symlink_to(old)
    with subprocess.Popen([current, "60"]) as server:
        found = [pgdata.outdated(server.pid, wanted) for wanted in (current, tmp_path / "not installed", new)]
        server.kill()
    assert found == [[], [], ["an update of its programs"]]

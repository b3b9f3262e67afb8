# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a server, from query results captured on PostgreSQL 15 and 17."""

import json
import shutil
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, info, parse, pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import HALF_REWOUND, REPLAYS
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

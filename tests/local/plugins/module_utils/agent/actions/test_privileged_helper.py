# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of the privileged helper."""

import contextlib
import functools
import json
import signal
import subprocess
import sys
import threading
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import postgres as actions
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions import privileged_helper as subject
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.privileged_helper import (
    control,
    fence,
    follow,
    kill,
    levels_of,
    run_verb,
    verify_off,
    verify_responsive,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Role, StateRecord
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import store_record
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import acting_as
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProofHolder
from ansible_collections.pgha.cluster.tests.support.local.locks import catalogs_locked
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

from tests.support.fakes.server import FakeRunner, Settings

FIXTURES = Path(__file__).parents[6] / "tests/fixtures/postgres"
OFF, ON, SILENT, DONE = Completed(2, "", ""), Completed(0, "", ""), Completed(1, "", "timed out"), Completed(0, "", "")


@pytest.fixture
def config(tmp_path: Path) -> dict[str, Any]:
    data = tmp_path / "main"
    (data / "global").mkdir(parents=True)
    (data / "global/pg_control").touch()
    return {
        "peer": "n2",
        "instance": {"data_directory": str(data), "bin_directory": str(tmp_path), "config_directory": "/nonexistent"},
        "conninfo": "host=10.0.0.12",
        "slot": "pgha_n1",
        "peer_slot": "pgha_n2",
    }


def test_follow_configures_a_stopped_server_as_a_standby(config: dict[str, Any]) -> None:
    data = Path(config["instance"]["data_directory"])
    (data / "recovery.signal").touch()
    follow(config)
    text = (data / "postgresql.auto.conf").read_text()
    assert "primary_conninfo = 'host=10.0.0.12'" in text
    assert "primary_slot_name = 'pgha_n1'" in text
    assert "recovery_target_timeline = 'latest'" in text
    assert (data / "standby.signal").exists()
    assert not (data / "recovery.signal").exists()
    assert (data / "postgresql.auto.conf").stat().st_mode & 0o777 == 0o600


def test_a_standby_keeps_no_wal_for_the_primary(config: dict[str, Any]) -> None:
    slots = Path(config["instance"]["data_directory"]) / "pg_replslot"
    for name in ("pgha_n2", "pgha_n2.tmp", "warehouse"):
        (slots / name).mkdir(parents=True)
        (slots / name / "state").touch()
    for _again in range(2):
        follow(config)
        assert [slot.name for slot in slots.iterdir()] == ["warehouse"]


def test_follow_refuses_a_running_server(config: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pgdata, "in_use", lambda _data: True)
    with pytest.raises(PghaError, match="is running"):
        follow(config)
    assert not (Path(config["instance"]["data_directory"]) / "standby.signal").exists()


@pytest.mark.parametrize("state", ["empty", "half rewound"])
def test_follow_refuses_an_incomplete_data_directory(config: dict[str, Any], state: str) -> None:
    data = Path(config["instance"]["data_directory"])
    if state == "empty":
        (data / "global/pg_control").unlink()
    else:
        data.with_name("main.pgha-rewind.json").write_text(json.dumps({"inode": data.stat().st_ino}))
    with pytest.raises(PghaError):
        follow(config)
    assert not (data / "standby.signal").exists()


@pytest.mark.parametrize("version", ["15", "17"])
@pytest.mark.parametrize(
    ("name", "clean"), [("stopped-primary", True), ("crashed-primary", False), ("crashed-standby", False)]
)
def test_control_reports_a_stopped_server(config: dict[str, Any], version: str, name: str, clean: bool) -> None:
    (Path(config["instance"]["bin_directory"]) / "pg_controldata").touch()
    printed = (FIXTURES / version / f"controldata-{name}.txt").read_text()
    result = control(config, FakeRunner({config["instance"]["data_directory"]: Completed(0, printed, "")}))
    assert (result["running"], result["clean"]) == (False, clean)
    assert result["checkpoint"] > 0


def test_missing_control_data_is_not_a_clean_shutdown(config: dict[str, Any]) -> None:
    assert control(config) == {
        "running": False,
        "state": "",
        "clean": False,
        "primary": False,
        "timeline": 0,
        "checkpoint": 0,
    }


def test_control_reports_only_that_a_running_server_runs(
    config: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pgdata, "in_use", lambda _data: True)
    assert control(config)["running"] is True
    assert control(config)["clean"] is False


def test_kill_ends_the_processes_in_the_data_directory(config: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> None:
    with subprocess.Popen(["sleep", "60"]) as sleeper:
        monkeypatch.setattr(Processes, "all", lambda _data: [] if sleeper.poll() else [sleeper.pid])
        kill(config)
        assert sleeper.wait(10) != 0


DEVICES = [
    {"name": "spare", "server": "n2", "agent": "fence_b", "level": 2, "params": {"ip": "b", "pcmk_delay_max": "5"}},
    {"name": "bmc", "server": "n2", "agent": "fence_a", "level": 1, "params": {"pcmk_host_map": "n1:1;n2:2"}},
    {"name": "own", "server": "n1", "agent": "fence_a", "level": 1, "params": {}},
]


class Power:
    """Fake fence agents with a list of results per name and action; the last result repeats."""

    def __init__(self, **answers: list[Completed]) -> None:
        self.answers, self.asked, self.words = answers, list[str](), list[str]()

    def __call__(self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Any = None) -> Completed:
        action = (stdin or "").rpartition("action=")[2].strip()
        key = f"{argv[0].rpartition('/')[2]}_{action}"
        assert len(argv) == 1, "a parameter on a command line can be read by every user"
        self.asked.append(key)
        self.words.append(stdin or "")
        found = self.answers[key]
        return found.pop(0) if len(found) > 1 else found[0]


def pause(seconds: float) -> None:
    """Do not sleep."""


@pytest.fixture(autouse=True)
def brief(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(subject, "OFF_SECONDS", 0.05)


def test_the_devices_of_the_peer_are_ordered_by_level() -> None:
    levels = levels_of(DEVICES, "n2")
    assert [[device.name for device in level] for level in levels] == [["bmc"], ["spare"]]
    assert levels[0][0].params["plug"] == "2"


def test_a_power_off_is_verified_by_a_status_query() -> None:
    power = Power(fence_a_off=[DONE], fence_a_status=[ON, SILENT, OFF])
    fence(levels_of(DEVICES, "n2"), "off", power, pause)
    assert power.asked == ["fence_a_off", "fence_a_status", "fence_a_status", "fence_a_status"]


@pytest.mark.parametrize(
    "first",
    [
        {"fence_a_off": [SILENT]},
        {"fence_a_off": [DONE], "fence_a_status": [ON]},
        {"fence_a_off": [DONE], "fence_a_status": [SILENT]},
    ],
)
def test_the_next_level_is_tried_after_a_failure_or_a_false_success(first: dict[str, list[Completed]]) -> None:
    power = Power(**first, fence_b_off=[DONE], fence_b_status=[OFF])
    fence(levels_of(DEVICES, "n2"), "off", power, pause)
    assert power.asked[-2:] == ["fence_b_off", "fence_b_status"]
    assert all("pcmk" not in arguments for arguments in power.words)


def test_a_level_needs_each_of_its_devices() -> None:
    both = [{**DEVICES[0], "level": 1}, DEVICES[1]]
    power = Power(fence_a_off=[DONE], fence_a_status=[OFF], fence_b_off=[DONE], fence_b_status=[ON])
    with pytest.raises(PghaError) as failed:
        fence(levels_of(both, "n2"), "off", power, pause)
    assert failed.value.said == "spare: the power is on"


def test_fencing_fails_without_a_device() -> None:
    with pytest.raises(PghaError):
        fence(levels_of(DEVICES, "n3"), "off", Power(), pause)


@pytest.mark.parametrize(
    ("answers", "is_off"),
    [
        ({"fence_a_status": [OFF]}, True),
        # The fallback device may report another machine's outlet, or one of two.
        ({"fence_a_status": [ON], "fence_b_status": [OFF]}, False),
        ({"fence_a_status": [SILENT], "fence_b_status": [OFF]}, True),
        ({"fence_a_status": [SILENT], "fence_b_status": [ON]}, False),
        ({"fence_a_status": [SILENT], "fence_b_status": [SILENT]}, False),
    ],
)
def test_the_first_level_that_responds_decides_the_power_state(
    answers: dict[str, list[Completed]], is_off: bool
) -> None:
    with contextlib.nullcontext() if is_off else pytest.raises(PghaError):
        verify_off(levels_of(DEVICES, "n2"), Power(**answers))


def test_both_power_supplies_must_be_off() -> None:
    both = [{**DEVICES[0], "level": 1}, DEVICES[1]]
    for other in (ON, SILENT):
        with pytest.raises(PghaError):
            verify_off(levels_of(both, "n2"), Power(fence_a_status=[OFF], fence_b_status=[other]))


@pytest.mark.parametrize(
    ("first", "spare", "silent"),
    [(ON, ON, ""), (OFF, ON, ""), (SILENT, ON, "bmc"), (ON, SILENT, "spare"), (SILENT, SILENT, "bmc, spare")],
)
def test_the_routine_check_names_an_unresponsive_device(first: Completed, spare: Completed, silent: str) -> None:
    power = Power(fence_a_status=[first], fence_b_status=[spare])
    with pytest.raises(PghaError, match=f"No response from {silent}.$") if silent else contextlib.nullcontext():
        verify_responsive(levels_of(DEVICES, "n2"), power, pause)


def test_a_busy_device_is_queried_again() -> None:
    power = Power(fence_a_status=[SILENT, ON], fence_b_status=[ON])
    verify_responsive(levels_of(DEVICES, "n2"), power, pause)
    assert power.asked == ["fence_a_status", "fence_b_status", "fence_a_status"]


def test_a_power_on_is_not_verified() -> None:
    power = Power(fence_a_on=[DONE])
    fence(levels_of(DEVICES, "n2"), "on", power, pause)
    assert power.asked == ["fence_a_on"]


@pytest.fixture
def placed(config: dict[str, Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    became: list[str] = []
    for name, content in (("CONFIG", config), ("DEVICES", [])):
        (tmp_path / name).write_text(json.dumps(content))
        monkeypatch.setattr(subject, name, tmp_path / name)
    monkeypatch.setattr(subject, "START_OPTIONS", tmp_path / "options")
    monkeypatch.setattr(subject, "become", became.append)
    return became


def test_postgresql_verbs_run_as_its_user(placed: list[str]) -> None:
    assert json.loads(run_verb(["control"]))["running"] is False
    assert run_verb(["follow"]) == ""
    assert run_verb(["kill"]) == ""
    assert placed == ["postgres"] * 3


@pytest.mark.parametrize(
    "arguments", [[], ["shell"], ["control", "/etc"], ["fence"], ["fence", "reboot"], ["fence", "off", "n1"]]
)
def test_an_unknown_verb_is_refused(placed: list[str], arguments: list[str]) -> None:
    with pytest.raises(PghaError, match="Unknown verb"):
        run_verb(arguments)
    assert placed == []


def test_a_failure_is_an_exit_status(
    placed: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys, "argv", ["hand", "fence", "off"])
    assert subject.main() == 1
    assert "no fence device is configured" in capsys.readouterr().err
    monkeypatch.setattr(sys, "argv", ["hand", "control"])
    assert subject.main() == 0


@pytest.mark.slow_variants
@pytest.mark.parametrize("strict", [False, True])
def test_it_promotes_only_the_winner_of_the_term(config: dict[str, Any], tmp_path: Path, strict: bool) -> None:
    """S1."""
    with local_postgres() as primary:
        server = primary.standby()
        config["instance"] = vars(server.instance)
        config |= {"state_directory": str(tmp_path), "strict": strict}
        store_record(tmp_path / "record.json", StateRecord(role=Role.STANDBY), "")
        with pytest.raises(PghaError, match="has not won"):
            subject.promote(config)
        store_record(tmp_path / "record.json", StateRecord(role=Role.PRIMARY), "")
        subject.promote(config)
        shown = server.sql(
            "SELECT pg_is_in_recovery(), slot_name, current_setting('synchronous_standby_names') "
            "FROM pg_replication_slots"
        )
        assert shown == "f|pgha_n2|" + '"n2"' * strict


def agent_of(server, config, monkeypatch):
    """Return the agent's actions on a local server. sudo and systemd are replaced, and the helper runs in here."""
    processes = Processes(server.data)
    monkeypatch.setattr(actions, "NO_SESSION_SECONDS", 0)
    monkeypatch.setattr(subject, "read_settings", lambda _path, _kind: config)
    monkeypatch.setattr(subject, "START_OPTIONS", Path(config["state_directory"], "options"))

    def sudo(argv, **_options):
        if argv[2].endswith("-hand"):
            with contextlib.ExitStack() as user:
                monkeypatch.setattr(subject, "become", lambda name: user.enter_context(acting_as(name)))
                monkeypatch.setattr(sys, "argv", argv[2:])
                return Completed(subject.main(), "", "")
        if argv[3] == "kill":
            processes.signal_all(signal.Signals[argv[5]])
        else:
            server.must("pg_ctl", "start", "--no-wait", "-D", server.data, "-l", server.directory / "again.log")
        return DONE

    settings = Settings(strict=config["strict"], instance=server.instance)
    connect = functools.partial(subject.Session, **server.login)
    local = actions.LocalPostgres(settings, processes, SyncProofHolder(), runner=sudo, connect=connect)
    monkeypatch.setattr(local, "unit_is_idle", lambda: False)
    return actions.PostgresAction(local, threading.Event())


@pytest.mark.slow_variants
@pytest.mark.parametrize("strict", [True, False])
def test_it_promotes_a_standby_with_the_catalog_lock_of_a_lost_primary(config, tmp_path, monkeypatch, strict):
    monkeypatch.setattr(subject, "Session", functools.partial(subject.Session, patience=0.3))
    with local_postgres() as primary:
        server = primary.standby()
        config |= {"instance": vars(server.instance), "state_directory": str(tmp_path), "strict": strict}
        with catalogs_locked(primary, "pg_authid", replayed_on=server):
            primary.kill()
        store_record(tmp_path / "record.json", StateRecord(role=Role.STANDBY), "")
        with pytest.raises(PghaError, match="not proven" if strict else "has not won"):
            subject.promote(config)
        store_record(tmp_path / "record.json", StateRecord(role=Role.PRIMARY), "")
        agent_of(server, config, monkeypatch).promote()
        wait_until(lambda: server.sql("SELECT pg_is_in_recovery()") == "f", 30, "it is promoted")
        with server.spawn("psql", "-c", "CREATE TABLE t ()") as commit:
            waits = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
            wait_until(lambda: commit.poll() == 0 or server.sql(waits), 30, "the commit has returned, or waits")
            assert ("canceling the wait for synchronous replication" in commit.communicate()[1]) is strict

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services of ``place``, against a fake systemctl."""

import socket
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.local.module_process import ask_ansible, run_call
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

PLACE = "common.deploy.placement.place"


class Systemd:
    """A systemd with one unit."""

    def __init__(self, programs: FakePrograms, directory: Path) -> None:
        self._programs = programs
        self._directory = directory
        self.file = directory / "agent.json"
        self.file.write_text("{}")

    def runs(self, *, active: str = "active", started: float = 0.0, moved: float = 0.0, start: str = "active") -> None:
        """Set the unit's state, with its timestamps in seconds on the monotonic clock."""
        state = self._directory / "state"
        state.write_text(active)
        times = f"InactiveExitTimestampMonotonic={started * 1e6:.0f}\\nStateChangeTimestampMonotonic={moved * 1e6:.0f}"
        rest = "LoadState=loaded\\nUnitFileState=enabled\\nNeedDaemonReload=no"
        self._programs.add(
            "systemctl",
            f"""case "$1" in
            show) printf "{rest}\\n{times}\\nActiveState=$(cat {state})\\n";;
            start|restart) echo {start} > {state};;
            esac""",
        )

    def done(self) -> list[str]:
        """Return the systemctl calls other than ``show``."""
        return [call for call in self._programs.calls("systemctl") if not call.startswith("show")]

    def result(self, *, check_mode: bool = False, **more: str) -> dict[str, object]:
        """Place the unit, and add the ``steps`` of the diff to the result."""
        service = {"name": "pgha-agent.service", "files": [str(self.file)], **more}
        result = run_call(PLACE, {"services": [service]}, check_mode=check_mode)
        steps = [line.split()[1] for part in result.get("diff", ()) for line in part["after"].splitlines()]
        return {**result, "steps": steps}


@pytest.fixture(name="systemd")
def _systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Systemd]:
    yield Systemd(FakePrograms(tmp_path / "bin", monkeypatch), tmp_path)


def test_an_up_to_date_unit_is_unchanged(systemd: Systemd) -> None:
    later = time.monotonic() + 60
    systemd.runs(started=later, moved=later)
    assert systemd.result()["changed"] is False
    assert systemd.done() == []


def test_a_newer_file_causes_a_restart_and_check_mode_predicts_it(systemd: Systemd) -> None:
    earlier = time.monotonic() - 60
    systemd.runs(started=earlier, moved=earlier)
    planned = systemd.result(check_mode=True)
    assert (planned["changed"], planned["steps"]) == (True, ["restart"])
    assert str(systemd.file) in str(planned["diff"])
    assert systemd.done() == []
    assert systemd.result()["steps"] == ["restart"]
    assert systemd.done() == ["restart pgha-agent.service"]


def test_a_later_reload_counts_only_with_on_change_reloaded(systemd: Systemd) -> None:
    now = time.monotonic()
    systemd.runs(started=now - 60, moved=now + 60)
    assert systemd.result(on_change="reloaded")["changed"] is False
    assert systemd.result(on_change="restarted", check_mode=True)["steps"] == ["restart"]


def test_a_failed_unit_is_started(systemd: Systemd) -> None:
    systemd.runs(active="failed")
    assert systemd.result()["steps"] == ["daemon-reload", "start"]
    assert systemd.done() == ["daemon-reload", "start pgha-agent.service"]


def test_a_unit_that_exits_immediately_is_an_error(systemd: Systemd) -> None:
    systemd.runs(active="failed", start="failed")
    result = systemd.result()
    assert result["failed"] is True
    assert "journalctl -u pgha-agent.service" in str(result["msg"])


def test_a_systemctl_failure_is_an_error(systemd: Systemd) -> None:
    systemd.runs(active="inactive", start="x; echo masked >&2; exit 1")
    assert "Output: masked" in str(systemd.result()["msg"])


def test_a_restart_ends_only_when_the_port_is_open(systemd: Systemd) -> None:
    systemd.runs(active="inactive")
    with socket.socket() as server, ThreadPoolExecutor() as pool:
        server.bind(("127.0.0.1", 0))
        result = pool.submit(systemd.result, port=str(server.getsockname()[1]))
        wait_until(lambda: "start pgha-agent.service" in systemd.done(), 60, "it is started")
        must_stay(lambda: not result.done(), 1, "it waits")
        server.listen()
        assert result.result(60)["changed"]


def test_place_stops_a_unit_and_loads_nothing_that_is_left_out(systemd: Systemd, tmp_path: Path) -> None:
    systemd.runs()
    services = [{"name": "a.timer", "stop": True}, {"name": "b.timer", "stop": True, "only_if": False}]
    assert run_call(PLACE, {"services": services[:1]}, check_mode=True)["changed"]
    assert ask_ansible("place", {"services": services}, tmp_path)[0]["changed"]
    assert systemd.done() == ["stop a.timer", "disable a.timer"]


def test_a_restart_that_is_left_to_the_operator_is_named_until_it_has_happened(systemd: Systemd) -> None:
    systemd.runs()
    result = systemd.result(on_change="warned", warning="Restart it.")
    assert (result["warnings"], systemd.done()) == (["Restart it."], [])
    systemd.runs(started=time.monotonic())
    assert not systemd.result(on_change="warned", warning="Restart it.")["warnings"]


def test_place_only_warns_about_a_service_that_has_a_warning(systemd: Systemd) -> None:
    systemd.runs(active="failed", start="failed")
    assert run_call(PLACE, {"services": [{"name": "a.socket"}]})["failed"]
    result = run_call(PLACE, {"services": [{"name": "a.socket", "warning": "Choose another port."}]})
    assert not result.get("failed")
    assert "Choose another port." in str(result["warnings"])

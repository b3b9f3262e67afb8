# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pure parts of the lab's programs server and bmc."""

import errno
import importlib
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType, SimpleNamespace

import pytest

PROJECT = Path(__file__).parents[5]
FIXTURES = PROJECT / "tests/fixtures"
CONTAINER = "3c9ea3fa5575f2434daa3ae5bb3277b33cc0aec9b9fc6f9eb417f2ff0d425084"


@pytest.fixture(scope="module", autouse=True)
def programs_on_path() -> Iterator[None]:
    """Let the programs import each other, as they do in a lab's directory."""
    sys.path.insert(0, str(PROJECT / "tests/lab/roles/lab/files"))
    yield
    sys.path.pop(0)


@pytest.fixture(scope="module")
def machine() -> ModuleType:
    return importlib.import_module("machine")


def test_the_freezer_of_cgroups_v1(machine: ModuleType) -> None:
    text = (FIXTURES / "kernel/6.18/cgroup_hybrid").read_text()
    assert machine.freezer_of(text, CONTAINER) == (
        f"/sys/fs/cgroup/freezer/libpod_parent/libpod-{CONTAINER}/freezer.state",
        "FROZEN",
        "THAWED",
    )


@pytest.mark.parametrize(
    ("line", "path"),
    [
        (f"0::/libpod_parent/libpod-{CONTAINER}/init.scope", f"libpod_parent/libpod-{CONTAINER}"),
        (f"0::/machine.slice/libpod-{CONTAINER}.scope/container", f"machine.slice/libpod-{CONTAINER}.scope"),
    ],
)
def test_the_freezer_of_cgroups_v2_is_the_containers_and_not_a_services(
    machine: ModuleType, line: str, path: str
) -> None:
    assert machine.freezer_of(line + "\n", CONTAINER) == (f"/sys/fs/cgroup/{path}/cgroup.freeze", "1", "0")


def test_the_freezer_of_another_container_is_never_taken(machine: ModuleType) -> None:
    with pytest.raises(machine.RefusedError):
        machine.freezer_of((FIXTURES / "kernel/6.18/cgroup_hybrid").read_text(), "f" * 64)


def test_the_host_side_of_a_veth_pair(machine: ModuleType) -> None:
    assert machine.host_index((FIXTURES / "iproute2/6.1/link_show.txt").read_text()) == 544
    with pytest.raises(machine.RefusedError):
        machine.host_index("1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536")


def test_a_failed_command_is_reported_with_its_output(machine: ModuleType) -> None:
    with pytest.raises(machine.RefusedError, match=r"ls .* failed: .*/no/such/file"):
        machine.run("ls", "/no/such/file")


def test_a_stopped_process_is_recognised_whatever_its_name() -> None:
    bmc = importlib.import_module("bmc")
    sleeping = (FIXTURES / "kernel/6.18/stat_sleeping").read_text()
    assert not bmc.is_stopped(sleeping)
    assert bmc.is_stopped(sleeping.replace(") S ", ") T "))
    assert not bmc.is_stopped("1 (a) T b) S 1 1")


@pytest.fixture
def n1(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> tuple[ModuleType, ModuleType]:
    """Return the programs bmc and server of a lab with one server, which is off."""
    bmc, server = importlib.import_module("bmc"), importlib.import_module("server")
    for program in (bmc, server):
        monkeypatch.setattr(program, "LAB", str(tmp_path))
    for name in ("cut", "bmc"):
        (tmp_path / "n1" / name).mkdir(parents=True)
    return bmc, server


def test_an_unknown_server_or_request_is_refused(machine: ModuleType, n1: tuple[ModuleType, ModuleType]) -> None:
    _bmc, server = n1
    assert server.describe(server.Server("n1")) == "off"
    for name in ("n2", "..", "/etc", ""):
        with pytest.raises(machine.RefusedError):
            server.Server(name)
    assert server.main(["n1", "explode"]) == 1
    assert server.main([]) == 2


def test_power_is_on_while_a_start_is_in_progress(n1: tuple[ModuleType, ModuleType]) -> None:
    node = n1[1].Server("n1")
    with node.lock("starting"):
        assert node.is_on()
    assert not node.is_on()


def test_a_process_outside_the_container_is_not_the_server(n1: tuple[ModuleType, ModuleType], tmp_path: Path) -> None:
    """After a reboot a stored PID may belong to any process, which must not be killed."""
    (tmp_path / "n1/pid").write_text(str(os.getpid()))
    (tmp_path / "n1/container_id").write_text(CONTAINER)
    node = n1[1].Server("n1")
    assert not node.is_on()
    node.off()


def test_a_lying_bmc_reports_success_and_does_nothing(
    n1: tuple[ModuleType, ModuleType], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    bmc, server = n1
    monkeypatch.setattr(server.Server, "is_on", lambda _self: True)
    monkeypatch.setattr(server, "power", lambda *_words: pytest.fail("the power was switched"))
    assert bmc.main(["n1", "lie"]) == 0
    for words, reported in (([], "power:1"), (["set", "power", "0"], "power:0"), (["set", "reset", "1"], "power:0")):
        assert server.main(["n1", *words]) == 0 if words else True
        assert server.main(["n1", "get", "power"]) == 0
        assert capsys.readouterr().out.strip() == reported
    bmc.Bmc("n1").set_mode("")
    server.main(["n1", "get", "power"])
    assert capsys.readouterr().out.strip() == "power:1"


def test_a_refusing_bmc_switches_nothing_and_reports_the_real_state(
    n1: tuple[ModuleType, ModuleType], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    bmc, server = n1
    monkeypatch.setattr(server, "power", lambda *_words: pytest.fail("the power was switched"))
    bmc.main(["n1", "refuse"])
    assert server.main(["n1", "set", "power", "0"]) == 1
    assert "refuses" in capsys.readouterr().err
    assert server.main(["n1", "get", "power"]) == 0
    assert capsys.readouterr().out.strip() == "power:0"


def test_a_blind_bmc_does_not_report_a_server_as_off(
    n1: tuple[ModuleType, ModuleType], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    bmc, server = n1
    monkeypatch.setattr(server, "power", lambda *_words: pytest.fail("the power was switched"))
    bmc.main(["n1", "blind"])
    assert server.main(["n1", "set", "power", "1"]) == 1
    assert server.main(["n1", "get", "power"]) == 1
    assert capsys.readouterr().out == ""


def test_a_power_cut_bypasses_the_bmc(n1: tuple[ModuleType, ModuleType], monkeypatch: pytest.MonkeyPatch) -> None:
    bmc, server = n1
    commands: list[str] = []
    monkeypatch.setattr(server, "power", lambda _server, wanted: commands.append(wanted))
    for mode in ("lie", "refuse", "blind"):
        bmc.main(["n1", mode])
        assert server.main(["n1", "off"]) == 0
    assert commands == ["off"] * 3


@pytest.mark.parametrize("code", [errno.ENOENT, errno.ENODEV], ids=["cgroup gone", "cgroup being removed"])
def test_a_server_may_be_fenced_during_a_stall(code, monkeypatch):
    server, written = importlib.import_module("server"), []

    def write(_path, text):
        written.append(text)
        if text == "thaw":
            raise OSError(code, os.strerror(code))

    monkeypatch.setattr(server, "write", write)
    monkeypatch.setattr(os, "setpriority", lambda *_arguments: None)
    running = SimpleNamespace(freezer=lambda: ("state", "freeze", "thaw"))
    server.Server.stall(SimpleNamespace(must_run=lambda: running), 0)
    assert written == ["freeze", "thaw"]

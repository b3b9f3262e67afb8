# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module lab_machines, on a fake host."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils import gateway
from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.gateway import Claims
from ansible_collections.pgha.cluster.tests.lab.plugins.modules import lab_machines
from ansible_collections.pgha.cluster.tests.support.fakes.labs import some_lab
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with


class FakeHost:
    """Fakes podman, ip and the lab's programs."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.containers: dict[str, str] = {}
        self.addresses: set[str] = set()
        self.power: dict[str, str] = {}
        self.bmc: dict[str, str] = {}
        self.ran: list[str] = []
        self.fails = ""
        self.ignores_commands = False

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        words = [Path(argv[0]).name, *argv[1:]]
        if self.fails and self.fails in " ".join(words):
            return Completed(1, "", "broken")
        if words[:2] == ["podman", "ps"]:
            listing = [{"Names": [name], "Id": number} for name, number in self.containers.items()]
            return Completed(0, json.dumps(listing), "")
        if words[:3] == ["ip", "-j", "address"]:
            found = [{"family": "inet", "local": address} for address in self.addresses]
            return Completed(0, json.dumps([{"addr_info": found}]), "")
        if words[-1] == "status":
            state = self.power if words[0] == "server" else self.bmc
            return Completed(0, state.get(words[1], "off"), "")
        self.ran.append(" ".join(words[:3]))
        return Completed(0, "" if self.ignores_commands else self.do(words), "")

    def do(self, words: list[str]) -> str:
        """Apply a modifying command and return its output."""
        if "create" in words:
            name = words[words.index("--name") + 1]
            self.containers[name] = f"id-of-{name}"
            return self.containers[name] + "\n"
        if words[:2] == ["podman", "rm"]:
            del self.containers[words[-1]]
        if words[:3] == ["ip", "address", "add"]:
            self.addresses.add(words[3].removesuffix("/32"))
        if words[:3] == ["ip", "address", "delete"]:
            self.addresses.remove(words[3].removesuffix("/32"))
        if words[0] == "server":
            self.power[words[1]] = words[2]
        if words[0] == "bmc":
            self.bmc[words[1]] = {"start": "on", "stop": "off"}[words[2]]
        if words[:2] == ["ip", "link"]:
            place = self.root / "interfaces" / "bmc-demo"
            place.mkdir(parents=True) if "add" in words else place.rmdir()
        return ""


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> FakeHost:
    """Return a host with a claimed lab and its files."""
    lab = some_lab(root=str(tmp_path))
    Claims(tmp_path).write(lab)
    for server in lab.servers:
        (tmp_path / "demo" / server.name).mkdir()
    for program in ("server", "bmc"):
        (tmp_path / "demo" / program).touch()
    monkeypatch.setattr(gateway, "INTERFACES", tmp_path / "interfaces")
    monkeypatch.setattr("shutil.which", lambda _name: "/usr/bin/podman")
    return FakeHost(tmp_path)


def ensure(host: FakeHost, check_mode: bool = False, state: str = "present", **changes: Any) -> dict[str, Any]:
    """Run the module's logic."""
    fixed = {
        "name": "demo",
        "root": str(host.root),
        "image": "image",
        "guest": "",
        "runtime": "crun",
        "shares": 1024,
    }
    params: dict[str, Any] = {**fixed, "only": [], "state": state, **changes}
    return lab_machines.ensure(module_with(check_mode, **params), host)


def test_check_mode_and_idempotence(host: FakeHost) -> None:
    assert ensure(host, check_mode=True)["changed"] is True
    assert host.ran == []
    assert ensure(host)["changed"] is True
    assert ensure(host, check_mode=True)["changed"] is False
    assert ensure(host)["changed"] is False


def test_the_container_id_is_stored(host: FakeHost) -> None:
    ensure(host)
    assert (host.root / "demo/n1/container_id").read_text() == "id-of-pgha-demo-n1"


def test_a_missing_container_id_is_restored(host: FakeHost) -> None:
    ensure(host)
    (host.root / "demo/n2/container_id").unlink()
    ensure(host)
    assert (host.root / "demo/n2/container_id").read_text() == "id-of-pgha-demo-n2"


def test_check_mode_and_idempotence_of_removal(host: FakeHost) -> None:
    ensure(host)
    assert ensure(host, check_mode=True, state="absent")["changed"] is True
    assert len(host.containers) == 3
    assert ensure(host, state="absent")["changed"] is True
    assert host.containers == {}
    assert set(host.bmc.values()) == {"off"}
    assert ensure(host, check_mode=True, state="absent")["changed"] is False
    assert ensure(host, state="absent")["changed"] is False


def test_check_mode_and_idempotence_of_dropping_a_server(host: FakeHost) -> None:
    ensure(host)
    gone: dict[str, Any] = {"state": "absent", "only": ["n2"]}
    assert ensure(host, check_mode=True, **gone)["changed"] is True
    assert len(host.containers) == 3
    assert ensure(host, **gone)["changed"] is True
    assert set(host.containers) == {"pgha-demo-n1", "pgha-demo-v1"}
    assert host.bmc["n2"] == "off"
    assert ensure(host, check_mode=True, **gone)["changed"] is False
    assert ensure(host, **gone)["changed"] is False


def test_a_failed_step_is_reported_and_the_other_servers_complete(host: FakeHost) -> None:
    host.fails = "n2 on"
    with pytest.raises(PghaError, match="Could not power on n2"):
        ensure(host)
    assert host.power == {"n1": "on", "v1": "on"}
    host.fails = ""
    assert ensure(host)["steps"] == ["power on n2", "start the BMC of n2"]


def test_steps_that_change_nothing_are_a_failure(host: FakeHost) -> None:
    host.ignores_commands = True
    with pytest.raises(PghaError, match="Steps remaining: create bmc-demo"):
        ensure(host)


def test_without_a_claim_nothing_is_created_or_removed(host: FakeHost) -> None:
    (host.root / "demo/lab.json").unlink()
    with pytest.raises(PghaError, match="not reserved"):
        ensure(host)
    assert ensure(host, check_mode=True)["steps"] == ["create every server of the lab"]
    assert ensure(host, state="absent")["changed"] is False


def test_a_failing_podman_is_an_error_and_not_an_empty_lab(host: FakeHost) -> None:
    host.fails = "podman ps"
    with pytest.raises(PghaError, match="podman failed"):
        ensure(host, state="absent")

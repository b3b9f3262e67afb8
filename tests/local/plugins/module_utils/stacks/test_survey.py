# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All facts about a node in one call."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import gateway as agent
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Member
from ansible_collections.pgha.cluster.plugins.module_utils.model.report import ManagerReport
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import info
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import gather
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

LINKS = [
    {"ifname": "lo", "addr_info": [{"local": "127.0.0.1", "scope": "host"}, {"local": "::1", "scope": "host"}]},
    {"ifname": "eth0", "addr_info": [{"local": "10.0.0.11", "scope": "global"}, {"local": "fe80::1", "scope": "link"}]},
    {"ifname": "down"},
]
NOTHING = {"name": "n1", "manager": "agent", "postgres": None, "unit": None}
NOTHING |= {"drbd": None, "shared_disk": None, "fence_devices": None}


class Tools:
    """Fakes the output of a node's tools."""

    def __init__(self, rc: int = 0) -> None:
        self.rc = rc
        self.calls: list[Sequence[str]] = []
        self.ends = ""

    def __call__(self, argv: Sequence[str], **_options: Any) -> Completed:
        self.calls.append(argv)
        if argv[0] == "ip":
            return Completed(self.rc, json.dumps(LINKS), "no netlink")
        if argv[0] == "ss":
            return Completed(self.rc, self.ends, "no netlink")
        return Completed(self.rc, "LoadState=loaded\nActiveState=active\nUser=root\nGroup=\n", "no bus")


@pytest.fixture(autouse=True)
def _no_agent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(gather, "which", lambda program: f"/usr/bin/{program}")
    monkeypatch.setattr(agent, "look", lambda _run, name="": ManagerReport(Member(name)))


def look(**asked: Any) -> dict[str, Any]:
    return gather.gather({**NOTHING, **asked}, Tools())


def test_only_requested_facts_are_returned() -> None:
    assert look() == {
        "postgres": {},
        "crm": {"report": ManagerReport(Member("n1")).as_data()},
        "addresses": ["10.0.0.11", "fe80::1"],
    }


def test_each_option_adds_its_facts(tmp_path: Path) -> None:
    where = {"data_directory": str(tmp_path), "bin_directory": str(tmp_path), "port": 5432, "owner": ""}
    found = look(postgres={**where, "socket_directory": str(tmp_path)}, shared_disk="/nowhere", fence_devices=[])
    assert (found["postgres"]["role"], found["disk"]["seen"], found["fencing"]) == ("none", False, {})
    # If pgha-agent does not respond, its fence devices are unknown.
    assert look(drbd="pgha")["disk"]["installed"] is False


def test_the_cluster_manager_is_queried_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """The cluster state and the fence checks then refer to the same moment."""
    asked: list[str] = []

    def answer(_run: object, name: str = ""):
        asked.append(name)
        return ManagerReport(Member(name))

    monkeypatch.setattr(agent, "look", answer)
    assert look(fence_devices=[])["fencing"] == {}
    assert asked == ["n1"]


def test_a_new_node_reports_what_it_can(monkeypatch: pytest.MonkeyPatch) -> None:
    """A deploy queries it before it installs anything, including the tools that are queried."""
    monkeypatch.undo()
    monkeypatch.setenv("PATH", "/nowhere")
    result = run_call("stacks.survey.read", {"name": "n1", "manager": "pacemaker"})
    assert (result["server"]["addresses"], result["server"]["crm"]["cluster_running"]) == ([], False)


def test_addresses_that_cannot_be_read_are_an_error() -> None:
    with pytest.raises(PghaError, match="addresses") as refused:
        gather.addresses(Tools(rc=1))
    assert "no netlink" in str(refused.value.said)


@pytest.mark.parametrize(
    ("ends", "unheard"),
    [
        (["0.0.0.0:5432", "[::]:5432"], []),
        (["*:5432"], []),
        (["127.0.0.1:5432", "[::1]:5432"], ["10.0.0.11", "fe80::1"]),
        (["10.0.0.11:5432"], ["fe80::1"]),
        (["[fe80::1]%eth0:5432", "[fe80::2%eth0]:5432"], ["10.0.0.11"]),
        ([], ["10.0.0.11", "fe80::1"]),
    ],
)
def test_an_address_counts_if_something_listens_on_it_or_on_all(ends: list[str], unheard: list[str]) -> None:
    tools = Tools()
    tools.ends = "".join(f"LISTEN 0      200    {end}    0.0.0.0:*\n" for end in ends)
    assert gather.unheard(tools, 5432, ["10.0.0.11", "fe80::1"]) == unheard
    with pytest.raises(PghaError, match="sockets"):
        gather.unheard(Tools(rc=1), 5432, [])


def test_listening_sockets_are_checked_only_if_postgresql_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    for running in (True, False):
        monkeypatch.setattr(info, "observe_params", lambda _given, running=running: {"running": running})
        place = {"port": 5432, "data_directory": "/pgdata", "owner": "postgres"}
        found = look(postgres=place)
        assert found.get("unheard") == (["10.0.0.11", "fe80::1"] if running else None)
        assert found["postgres"]["ground"]["shared"] is True


def test_a_unit_with_its_directory_is_the_primary(tmp_path: Path) -> None:
    tools = Tools()
    found = gather.unit({"unit": "nginx", "directory": "/proc"}, tools)
    assert found["role"] == "primary"
    assert tools.calls == [["systemctl", "show", "--property=LoadState,ActiveState,User,Group", "nginx.service"]]
    assert look(unit={"unit": "nginx", "directory": str(tmp_path)})["postgres"]["role"] == "outside the cluster"
    assert (
        look(unit={"unit": "nginx", "directory": str(tmp_path / "none")})["postgres"]["role"] == "outside the cluster"
    )


def test_disk_facts_include_the_service_user_and_all_ids(tmp_path: Path) -> None:
    owner = look(unit={"unit": "x", "directory": str(tmp_path)}, shared_disk="/nowhere")["disk"]["owner"]
    assert (owner["user"], owner["group"], owner["users"]["root"], owner["groups"]["root"]) == ("root", "root", 0, 0)
    assert look(shared_disk="/nowhere")["disk"]["owner"] == {}, "a unit that is not installed, or runs as root"


def test_a_failing_systemctl_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(PghaError, match="Could not query the systemd unit nginx"):
        gather.unit({"unit": "nginx", "directory": str(tmp_path)}, Tools(rc=1))


def test_a_postgresql_node_has_no_unit() -> None:
    unit, postgres = {"unit": "x", "directory": "/"}, {"data_directory": "/", "bin_directory": "/"}
    result = run_call("stacks.survey.read", {"name": "n1", "manager": "pacemaker", "unit": unit, "postgres": postgres})
    assert "mutually exclusive" in result["msg"]

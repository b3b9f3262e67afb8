# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How fence devices are queried, and what a timeout means."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import gateway

PARAMS = {"ip": "10.0.2.111", "username": "admin", "ipmitool_path": "/etc/pgha/fencing/fence-n1.ipmitool"}
CAPTURED = Path(__file__).parents[4] / "fixtures" / "ipmitool" / "1.8.19"
PLUGS = "1,n2\n3,n1\n4,\nbroken\n"


class Rack:
    """A power strip that lists its plugs, and an ipmitool that may hang."""

    def __init__(self, *, listing: str = PLUGS, hangs: str = "") -> None:
        self.listing = listing
        self.hangs = hangs
        self.asked: list[tuple[list[str], str]] = []

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        words = stdin or ""
        self.asked.append((list(argv), words))
        assert env is None
        if self.hangs and (self.hangs in words or self.hangs in argv):
            raise PghaError(f"{argv[0]} gave no answer within {timeout:g} seconds.")
        if "action=list" in words:
            return Completed(0 if self.listing else 1, self.listing, "")
        return Completed(0, "Status: ON" if words else "Get GUID command failed", "")


@pytest.mark.parametrize(
    ("params", "listing", "names"),
    [
        ({"port": "3"}, PLUGS, {"3", "n1"}),
        ({"plug": "4"}, PLUGS, {"4"}),
        ({"plug": "9"}, PLUGS, set()),
        ({"plug": "3"}, "", set()),
        ({}, PLUGS, set()),
        ({"plug": "3", "separator": ";"}, "3;n1\n", {"3", "n1"}),
    ],
)
def test_names_of_plugs(params: dict[str, str], listing: str, names: set[str]) -> None:
    assert gateway.names("fence_apc", params, Rack(listing=listing)) == names


def test_a_bmc_that_hangs_on_the_guid_query_is_unverified() -> None:
    asked = gateway.query_status("fence_ipmilan", PARAMS, Rack(hangs="guid"))
    assert (asked.power, asked.guid) == ("on", "")


def test_a_device_that_hangs_on_its_plug_list_is_unverified() -> None:
    asked = gateway.query_status("fence_apc", {"plug": "3"}, Rack(hangs="action=list"))
    assert (asked.power, asked.names) == ("on", frozenset())


def test_a_disk_is_queried_only_for_the_key() -> None:
    rack = Rack()
    asked = gateway.query_status("fence_scsi", {"devices": "/dev/x", "key": "a1", "pcmk_reboot_action": "off"}, rack)
    assert (asked.power, asked.disk) == ("on", True)
    assert rack.asked == [(["/usr/sbin/fence_scsi"], "devices=/dev/x\ndisable_timeout=1\nkey=a1\naction=status\n")]


def test_a_device_that_hangs_has_no_power_state() -> None:
    asked = gateway.query_status("fence_apc", {"plug": "3"}, Rack(hangs="action=status"))
    assert asked.power == ""
    assert "no answer within" in asked.said


@pytest.mark.parametrize(
    ("agent", "lanplus", "interface"),
    [
        ("fence_ipmilan", {}, "lan"),
        ("fence_ipmilan", {"lanplus": "1"}, "lanplus"),
        ("fence_ilo5", {}, "lanplus"),
        ("fence_ilo5", {"lanplus": "0"}, "lan"),
    ],
)
def test_the_guid_query_uses_the_interface_of_the_fence_agent(
    agent: str, lanplus: dict[str, str], interface: str
) -> None:
    rack = Rack()
    gateway.guid(agent, {**PARAMS, **lanplus, "privlvl": "operator"}, rack)
    argv = rack.asked[0][0]
    assert argv[argv.index("-I") + 1] == interface
    assert argv[argv.index("-L") + 1] == "operator"


def test_pacemaker_parameters_are_not_passed_to_the_fence_agent() -> None:
    rack = Rack()
    gateway.query_status("fence_apc", {"plug": "3", "pcmk_delay_base": "5s"}, rack)
    assert rack.asked
    assert not any("pcmk_" in words for _argv, words in rack.asked)


@pytest.mark.parametrize(
    ("answer", "rc", "guid"),
    [("mc_guid.txt", 0, "3f2504e0-4f89-11d3-9a0c-0305e82c3301"), ("mc_guid-refused.txt", 1, "")],
)
def test_the_identity_that_ipmitool_prints(answer: str, rc: int, guid: str) -> None:
    def ipmitool(
        argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        return Completed(rc, (CAPTURED / answer).read_text(encoding="utf-8"), "")

    assert gateway.guid("fence_ipmilan", PARAMS, ipmitool) == guid

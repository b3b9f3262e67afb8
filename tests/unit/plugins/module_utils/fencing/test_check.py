# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node can be fenced: device status, evidence of its target, fencing levels, and conflicting verdicts."""

import uuid
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import (
    Value,
    Verdict,
    judge,
    safe,
    unsafe,
)
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.check import (
    DeviceStatus,
    DeviceVerdict,
    Target,
    addressed,
    combine,
    fingerprint,
    same_hardware,
    verdict,
)
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.properties import milliseconds
from hypothesis import given
from hypothesis import strategies as st

OWN = "3f2504e0-4f89-11d3-9a0c-0305e82c3301"
OTHER = "3f2504e0-4f89-11d3-9a0c-0305e82c3302"
ON = {"stonith-enabled": "true", "stonith-timeout": "60s"}


def target(**changed: Any) -> Target:
    told: dict[str, Any] = {"name": "n1", "configured": True, "online": True, "hardware": OWN, "failed": False}
    return Target(**(told | changed))


def asked(**changed: Any) -> DeviceStatus:
    told: dict[str, Any] = {"power": "on", "said": "", "seconds": 0.2, "guid": OWN}
    return DeviceStatus(**(told | changed))


@pytest.mark.parametrize(
    ("who", "answer", "properties", "value", "code"),
    [
        (target(), asked(), ON, Value.SAFE, "identity_agrees"),
        (target(online=False), asked(power="off"), ON, Value.SAFE, "power_agrees"),
        (target(online=False), asked(), ON, Value.SAFE, "lost_but_on"),
        (target(), asked(power="off"), ON, Value.UNSAFE, "wrong_plug"),
        (target(others={"n2": OTHER}), asked(guid=OTHER), ON, Value.UNSAFE, "identity_differs"),
        (target(), asked(guid=""), ON, Value.UNKNOWN, "no_identity"),
        (target(hardware=""), asked(), ON, Value.UNKNOWN, "not_asked"),
        (target(configured=False), asked(), ON, Value.UNSAFE, "not_configured"),
        (target(start="crm resource start fence-n1"), asked(), ON, Value.UNSAFE, "switched_off"),
        (target(failed=True), asked(), ON, Value.UNSAFE, "failed"),
        (target(), asked(power="", said="no route"), ON, Value.UNSAFE, "no_answer"),
        (target(), asked(), {"stonith-enabled": "false"}, Value.UNSAFE, "disabled"),
        (target(), asked(seconds=11.0), ON, Value.UNSAFE, "too_slow"),
        # A disk identifies a node by the key that the node registered itself.
        (target(), asked(disk=True, guid=""), ON, Value.SAFE, "registered"),
        (target(online=False), asked(disk=True, guid=""), ON, Value.SAFE, "registered"),
        (target(), asked(disk=True, guid="", power="off"), ON, Value.UNSAFE, "not_registered"),
        (target(online=False), asked(disk=True, guid="", power="off"), ON, Value.SAFE, "barred"),
    ],
)
def test_verdicts(who: Target, answer: DeviceStatus, properties: dict[str, str], value: Value, code: str) -> None:
    found = verdict(who, answer, properties)
    assert found.value is value
    assert code in [reason.code for reason in found.reasons]


@given(st.uuids())
def test_a_bmc_guid_matches_in_three_byte_orders(identity: uuid.UUID) -> None:
    swapped = uuid.UUID(bytes=identity.bytes_le)
    assert same_hardware(str(identity), str(identity))
    assert same_hardware(str(swapped), str(identity))
    assert same_hardware(str(uuid.UUID(bytes=identity.bytes[::-1])), str(identity).upper())


def test_another_guid_does_not_match() -> None:
    assert not same_hardware(OTHER, OWN)
    assert not same_hardware("", OWN)


@pytest.mark.parametrize(
    ("text", "value"), [("60s", 60000), ("2min", 120000), ("500ms", 500), ("7", 7000), ("soon", 1)]
)
def test_durations(text: str, value: float) -> None:
    assert milliseconds(text, 1) == value


def test_a_missing_reservation_key_does_not_invalidate_a_working_power_device() -> None:
    power = DeviceVerdict("ipmi", 1, verdict(target(), asked(), ON))
    disk = DeviceVerdict("disk", 2, verdict(target(), asked(disk=True, guid="", power="off"), ON))
    found = combine([power, disk])
    assert found.value is Value.SAFE
    assert "has no key on the disk" in " ".join(reason.message for reason in found.reasons)


UNRELATED_GUID = "31303043-534d-2500-90d8-7a5100000000"
"""The GUID of a Supermicro BMC: letters and its MAC address, not the board's UUID."""
MARK = fingerprint("fence_apc", {"ip": "10.0.2.5", "plug": "3"}, OWN)


def target_with_peer(**changed: Any) -> Target:
    usual: dict[str, Any] = {"name": "n1", "configured": True, "online": True, "hardware": OWN, "failed": False}
    return Target(**usual | {"others": {"n2": OTHER}} | changed)


def identified(guid: str = "", *names: str, seconds: float = 0.2) -> DeviceStatus:
    return DeviceStatus("on", "", seconds, guid, frozenset(names))


@pytest.mark.parametrize(
    ("who", "answer", "value", "code"),
    [
        (target_with_peer(), identified(OWN), Value.SAFE, "identity_agrees"),
        (target_with_peer(), identified("", "n1"), Value.SAFE, "named"),
        (target_with_peer(), identified("", "3", "n1"), Value.SAFE, "named"),
        (target_with_peer(), identified("", "n2"), Value.UNSAFE, "named_differently"),
        (target_with_peer(), identified("", "3", "rack 4 left"), Value.UNKNOWN, "no_identity"),
        (target_with_peer(tested=MARK), identified(), Value.SAFE, "tested"),
        (target_with_peer(tested="made with other parameters"), identified(), Value.UNKNOWN, "no_identity"),
        (target_with_peer(hardware="", tested=MARK), identified(OWN), Value.SAFE, "tested"),
        (target_with_peer(hardware=""), identified(OWN), Value.UNKNOWN, "not_asked"),
        (target_with_peer(), identified(UNRELATED_GUID), Value.UNKNOWN, "another_identity"),
        (target_with_peer(tested=MARK), identified(UNRELATED_GUID), Value.SAFE, "tested"),
        # The hardware's report outweighs a plug name or an earlier test, because plugs get moved.
        (target_with_peer(tested=MARK), identified(OTHER, "n1"), Value.UNSAFE, "identity_differs"),
        (target_with_peer(hardware="", tested=MARK), identified(OTHER), Value.UNSAFE, "identity_differs"),
        (target_with_peer(tested=MARK), identified("", "n2"), Value.UNSAFE, "named_differently"),
    ],
)
def test_the_best_evidence_identifies_the_target(who: Target, answer: DeviceStatus, value: Value, code: str) -> None:
    found = verdict(who, answer, {}, MARK)
    assert found.value is value
    assert code in [reason.code for reason in found.reasons]


def test_a_test_without_a_fingerprint_proves_nothing() -> None:
    assert verdict(target_with_peer(tested=""), identified(), {}, "").value is Value.UNKNOWN


@pytest.mark.parametrize(
    ("limit", "seconds", "value"), [("", 5.0, Value.SAFE), ("20s", 5.0, Value.UNSAFE), ("2min", 11.0, Value.SAFE)]
)
def test_the_device_timeout_overrides_the_cluster_timeout(limit: str, seconds: float, value: Value) -> None:
    found = verdict(target_with_peer(), identified(OWN, seconds=seconds), {"stonith-timeout": "60s"}, MARK, limit)
    assert found.value is value


def test_the_fingerprint_covers_agent_parameters_and_machine() -> None:
    assert fingerprint("fence_apc", {"plug": "3", "ip": "10.0.2.5"}, OWN) == MARK
    assert fingerprint("fence_apc", {"plug": "4", "ip": "10.0.2.5"}, OWN) != MARK
    assert fingerprint("fence_apc_snmp", {"plug": "3", "ip": "10.0.2.5"}, OWN) != MARK
    # A new machine took the name of a lost one, and the device may still control the old machine.
    assert fingerprint("fence_apc", {"plug": "3", "ip": "10.0.2.5"}, OTHER) != MARK


@pytest.mark.parametrize(
    ("params", "plug"),
    [
        ({"pcmk_host_map": "n1:3;n2:4"}, "3"),
        ({"pcmk_host_map": "n2:4, n1:7"}, "7"),
        ({"pcmk_host_map": "n2:4"}, None),
        ({"pcmk_host_map": "n1:3", "plug": "9"}, "9"),
        ({}, None),
    ],
)
def test_the_plug_is_the_one_that_the_cluster_would_switch(params: dict[str, str], plug: str | None) -> None:
    assert addressed(params, "n1").get("plug") == plug


GOOD, DEAD = judge([safe("identity_agrees", "")]), judge([unsafe("no_answer", "no route")])
FOREIGN = judge([unsafe("identity_differs", "another server's")])


@pytest.mark.parametrize(
    ("views", "value"),
    [
        ([], Value.UNKNOWN),
        ([DeviceVerdict("a", 1, GOOD)], Value.SAFE),
        # Both of one level are needed: two power supplies.
        ([DeviceVerdict("a", 1, GOOD), DeviceVerdict("b", 1, DEAD)], Value.UNSAFE),
        ([DeviceVerdict("a", 1, GOOD), DeviceVerdict("b", 2, DEAD)], Value.SAFE),
        ([DeviceVerdict("a", 1, DEAD), DeviceVerdict("b", 2, GOOD)], Value.SAFE),
        ([DeviceVerdict("a", 1, DEAD), DeviceVerdict("b", 2, DEAD)], Value.UNSAFE),
        ([DeviceVerdict("a", 1, GOOD), DeviceVerdict("b", 2, FOREIGN)], Value.UNSAFE),
    ],
)
def test_several_devices_of_one_node(views: list[DeviceVerdict], value: Value) -> None:
    assert combine(views).value is value


def test_a_failing_fallback_device_is_reported() -> None:
    found = combine([DeviceVerdict("a", 1, GOOD), DeviceVerdict("spare", 2, DEAD)])
    assert [reason.message for reason in found.reasons if reason.code == "spare"] == ["spare, level 2: no route"]


verdicts = st.lists(st.sampled_from([GOOD, DEAD, FOREIGN, judge([])]), max_size=4)


@given(verdicts)
def test_a_wrong_target_on_any_level_wins(views: list[Verdict]) -> None:
    levels = [DeviceVerdict(str(number), number, view) for number, view in enumerate(views)]
    assert FOREIGN not in views or combine(levels).value is Value.UNSAFE

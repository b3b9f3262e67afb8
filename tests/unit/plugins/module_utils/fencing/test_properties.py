# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing properties under both names. The expected values are those of crm_simulate 3.0.3 and the Pacemaker manual."""

import copy
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.check import DeviceStatus, Target, verdict
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.properties import milliseconds
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import cib
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.crmtext import parse_text
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.parse import parse_properties
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.plan import Plan, make_plan, scratch

TARGET = Target("n1", configured=True, online=True, hardware="", failed=False)
ASKED = DeviceStatus("on", "", 2.0, "", frozenset({"n1"}))


def cib_with(properties: str) -> ET.Element:
    pairs = (word.split("=") for word in properties.split())
    xml = "".join(f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in pairs)
    return cib.read(
        '<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>'
        f'<cluster_property_set id="cib-bootstrap-options">{xml}</cluster_property_set>'
        "</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>"
    )


@pytest.mark.parametrize(
    ("properties", "named"),
    [
        ("stonith-enabled=true fencing-enabled=false", "fencing-enabled"),
        ("stonith-enabled=true fencing-enabled=no dc-version=3.0.3-abc", "fencing-enabled"),
        ("stonith-enabled=true fencing-enabled=false dc-version=3.0.1-abc", ""),
        ("stonith-enabled=false fencing-enabled=true", ""),
        ("stonith-enabled=OFF", "stonith-enabled"),
        ("stonith-enabled=1", ""),
        ("stonith-timeout=60s fencing-timeout=5s", "fencing-timeout"),
    ],
)
def test_the_check_uses_the_property_in_effect(properties: str, named: str) -> None:
    reasons = verdict(TARGET, ASKED, parse_properties(cib_with(properties))).reasons
    wrong = [reason.message for reason in reasons if reason.code in ("disabled", "too_slow")]
    assert [named in message for message in wrong] == ([True] if named else [])


def planned(live: ET.Element) -> Plan:
    base = scratch(live, parse_text("property cib-bootstrap-options: stonith-enabled=true"), "demo")
    loaded = copy.deepcopy(base)
    next(loaded.iter("cluster_property_set")).extend(cib_with("stonith-enabled=true").iter("nvpair"))
    return make_plan(live, base, loaded, name="demo")


def test_a_deploy_removes_the_newer_name_that_overrides_ours_and_no_other() -> None:
    after = planned(cib_with("stonith-enabled=true fencing-enabled=false fencing-action=off")).desired
    names = {pair.get("name") for pair in next(after.iter("cluster_property_set"))}
    assert names == {"stonith-enabled", "fencing-action"}
    assert planned(after).empty


@pytest.mark.parametrize(("text", "seconds"), [("90", 90), ("2min", 120), ("1h", 3600), ("PT1M30S", 90), ("soon", 7)])
def test_durations(text: str, seconds: int) -> None:
    assert milliseconds(text, 7000) == seconds * 1000

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes to the CIB of a deployed cluster."""

import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.cib_drift import drift
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

DEPLOYED = (PROJECT / "tests/fixtures/pacemaker/2.1/configuration-deployed.xml").read_text(encoding="utf-8")


def said(text: str, mode: str = "sync", vips: list[str] | None = None) -> list[str]:
    cib = ET.fromstring(f"<cib>{text}</cib>")
    return [problem for problem, _step in drift(cib, streaming=True, mode=mode, fenced=True, vips=vips)]


def test_a_deployed_cluster_has_no_drift() -> None:
    assert said(DEPLOYED) == []


def without_the_replication_vip() -> str:
    configuration = ET.fromstring(DEPLOYED)
    for section in (configuration.find("resources"), configuration.find("constraints")):
        for element in [element for element in section if "replication-address" in element.attrib.values()]:
            section.remove(element)
    return ET.tostring(configuration, encoding="unicode")


@pytest.mark.parametrize("vips", [["write"], ["write", "read"], None])
def test_a_cluster_without_a_replication_vip_has_no_drift(vips: list[str] | None) -> None:
    assert said(without_the_replication_vip(), vips=vips) == []


def test_the_constraints_of_a_vip_in_the_inventory_must_exist() -> None:
    assert said(without_the_replication_vip(), vips=["write", "replication"]) == [
        "the constraint replication-with-primary is missing from the CIB",
        "the constraint promote-before-replication is missing from the CIB",
    ]


def test_a_replication_mode_that_differs_from_the_inventory_is_drift() -> None:
    assert "rep_mode of the resource postgresql is sync instead of async" in said(DEPLOYED, "async")


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        ('"stonith-enabled" value="true"', '"stonith-enabled" value="No"', "stonith-enabled is false"),
        ('value="freeze"', 'value="ignore"', "no-quorum-policy is ignore"),
        ('"load-threshold" value="1000%"', '"startup-fencing" value="off"', "startup-fencing is false"),
        ('"resource-stickiness" value="100"', '"requires" value="quorum"', "requires is quorum for rsc_defaults"),
        ('id="data-must-be-proven"', 'id="other"', "data-must-be-proven is missing"),
        (
            '"-INFINITY" boolean-op="or" id="data-must',
            '"-10" boolean-op="or" id="data-must',
            "data-must-be-proven has been",
        ),
        ('operation="ne" attribute="pgha-data"', 'operation="eq" attribute="pgha-data"', "data-must-be-proven has"),
        ('"write-with-primary" score="INFINITY"', '"write-with-primary" score="5"', "write-with-primary has been"),
        ('provider="pgha"', 'provider="heartbeat"', "does not use the resource agent"),
        ('"promoted-max" value="1"', '"promoted-max" value="2"', "promoted-max of the resource postgresql is 2"),
        ('id="postgresql-stop-0"', 'id="postgresql-stop-0" on-fail="ignore"', "the operation postgresql-stop-0"),
    ],
)
def test_a_change_is_named(old: str, new: str, problem: str) -> None:
    (found,) = said(DEPLOYED.replace(old, new))
    assert problem in found

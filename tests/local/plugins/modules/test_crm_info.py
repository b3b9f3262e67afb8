# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""crm_info returns the same keys in every cluster state."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import state
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.fencing_state import of_pacemaker
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import VERSIONS, FakePacemaker, fixture
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


@pytest.mark.parametrize("version", VERSIONS)
def test_a_healthy_cluster(version: str) -> None:
    cib, monitor = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    result = state.as_result(state.observe(Gateway(FakePacemaker(cib, monitor))))
    assert result["cluster_running"] and result["with_quorum"]
    first = result["nodes"][0]
    assert (first["attributes"]["pgha-data"], first["transient"]["connectivity"]) == ("ready", "100")
    assert result["properties"]["no-quorum-policy"] == "stop"
    promoted = [r for r in result["resources"] if r["role"] == "Promoted"]
    assert result["promoted"] == list(promoted[0]["nodes"])
    assert set(result) == set(state.STOPPED)


@pytest.mark.parametrize("version", VERSIONS)
def test_without_anything_to_promote_the_primary_is_where_the_disk_is_mounted(version: str) -> None:
    cib, healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    shared = healthy.replace('role="Promoted"', 'role="Unpromoted"').replace('id="write-address"', 'id="filesystem"')
    observed = state.observe(Gateway(FakePacemaker(cib, shared)))
    result = state.as_result(observed)
    mounted = next(r for r in result["resources"] if r["id"] == "filesystem")
    assert result["promoted"] == list(mounted["nodes"]) != []
    # That node must not be fenced for a test.
    assert observed is not None and of_pacemaker(observed.monitor, {}, {}).promoted == {*mounted["nodes"]}


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize(("resource", "primaries"), [("postgresql", 1), ("disk", 1), ("cache", 0)])
def test_other_promoted_resources_do_not_make_a_primary(version: str, resource: str, primaries: int) -> None:
    cib, healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    there = healthy.replace('id="postgresql"', f'id="{resource}"')
    assert len(state.as_result(state.observe(Gateway(FakePacemaker(cib, there))))["promoted"]) == primaries


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("situation", ["no-dc", "no-quorum", "blocked", "fencing-pending", "node-lost"])
def test_every_cluster_state_gives_a_result(version: str, situation: str) -> None:
    cib, monitor = fixture(version, "cib-healthy.xml"), fixture(version, f"crm_mon-{situation}.xml")
    result = state.as_result(state.observe(Gateway(FakePacemaker(cib, monitor))))
    assert result["cluster_running"]
    assert len(result["nodes"]) == 2


@pytest.mark.parametrize("version", VERSIONS)
def test_without_fencing_a_lost_node_is_unclean_until_proven_off(version: str) -> None:
    """Without fence devices Pacemaker reports every node as clean, but a partitioned one may accept writes."""
    cib, monitor = (fixture(version, f"{tool}-without-fencing.xml") for tool in ("cib", "crm_mon"))
    result = state.as_result(state.observe(Gateway(FakePacemaker(cib, monitor))))
    found = {node["name"]: "online" if node["online"] else node["unclean"] for node in result["nodes"]}
    left, lost, confirmed, not_seen_since_boot = False, True, False, True
    assert found == {"n1": "online", "n2": lost, "n3": left, "n4": confirmed, "n5": not_seen_since_boot}


def test_a_stopped_cluster_is_not_an_error() -> None:
    cluster = FakePacemaker("", "")
    cluster.monitor = None
    assert state.as_result(state.observe(Gateway(cluster))) == state.as_result(None)


def test_a_node_without_pacemaker_runs_no_cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "/nowhere")
    result = run_module("crm_info", {})
    assert (result["cluster_running"], result["changed"], result.get("failed")) == (False, False, None)


@pytest.mark.parametrize("version", VERSIONS)
def test_a_stopped_cluster_reports_its_configured_resources(version: str, tmp_path: Path) -> None:
    place, text = tmp_path / "cib.xml", fixture(version, "cib-healthy.xml")
    assert state.configured_resources(place) == []
    place.write_text("<cib")
    assert state.configured_resources(place) == []
    place.write_text(text)
    found = state.as_result(state.observe(Gateway(FakePacemaker(text, fixture(version, "crm_mon-healthy.xml")))))
    assert "postgresql" in found["configured_resources"]
    assert state.configured_resources(place) == found["configured_resources"]


def test_node_ids_come_from_corosync_conf(tmp_path: Path) -> None:
    place = tmp_path / "corosync.conf"
    assert state.configured_nodes(place) == {}
    place.write_text("nodelist {\n    node {\n        name: n1\n        nodeid: 1\n    }\n}\n")
    assert state.configured_nodes(place) == {"n1": 1}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where Pacemaker's scheduler places the service of the deployed CIB, for each result of the pings."""

import re
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import wait_until_ok
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("drbd_faults", "shared_disk", "nfs"), pytest.mark.usefixtures("healed")]
CONNECTIVITY = "nvpair[@name='connectivity']"


def settled_cib(server: Server) -> str:
    """Return the CIB once both nodes have reported their connectivity and could run the service; else nothing."""
    text = server.must("cibadmin --query")
    status = ET.fromstring(text).find("status")
    scores = {one.get("value") for one in status.findall(".//nvpair[@name='master-disk']")}
    return text if len(status.findall(f".//{CONNECTIVITY}")) == 2 and scores <= {"10000"} else ""


def with_connectivity(text: str, values: dict[str, str | None]) -> str:
    cib = ET.fromstring(text)
    for name, value in values.items():
        attributes = cib.find(f"status/node_state[@uname='{name}']//{CONNECTIVITY}/..")
        if value is None:
            attributes.remove(attributes.find(CONNECTIVITY))
        else:
            attributes.find(CONNECTIVITY).set("value", value)
    return ET.tostring(cib, encoding="unicode")


@pytest.mark.parametrize(
    ("active", "passive", "moves"),
    [
        pytest.param("0", "1", True, id="the active node is isolated"),
        pytest.param("0", "0", False, id="the ping target is down"),
        pytest.param(None, "1", False, id="the active node has just booted"),
    ],
)
def test_the_service_leaves_only_an_isolated_node(cluster: Cluster, active: str | None, passive: str, moves: bool):
    wait_until_ok(cluster, 300)
    (holder,) = (one for one in cluster.servers() if cluster.has_address(one, cluster.write))
    text = wait_until(lambda: settled_cib(holder), 90, "both nodes have their attributes")
    cib = with_connectivity(text, {holder.name: active, cluster.other(holder).name: passive})
    answer = holder.ssh("crm_simulate --xml-pipe --run --show-scores", stdin=cib)
    assert answer.rc == 0, answer.stderr
    assert bool(re.search(r"Move +write-address", answer.stdout)) is moves, answer.stdout

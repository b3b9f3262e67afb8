# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of an inventory by role, and the network over which the witness is reached."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import witness_network


def host(*networks: str) -> dict[str, object]:
    return {"addresses": dict.fromkeys(networks, "10.0.0.1")}


@pytest.mark.parametrize(
    ("witness", "network"),
    [
        (host("public", "management"), "public"),
        (host("replication", "public"), "public"),
        (host("management"), "management"),
        (host("storage"), ""),
        ({"addresses": "nonsense"}, ""),
    ],
)
def test_the_witness_is_reached_over_a_network_that_all_nodes_share(witness, network) -> None:
    nodes = [host("public", "replication", "management"), host("public", "replication")]
    assert witness_network(witness, nodes) == network

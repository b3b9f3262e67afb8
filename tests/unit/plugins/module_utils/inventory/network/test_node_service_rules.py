# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of the health endpoints, the rejoin and the exporters."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.network.ports import node_services

GOOD = {
    "control_port": 5481,
    "health_port": 8008,
    "monitors": ["10.0.0.7/32", "fd00::/64"],
    "monitoring": False,
    "rejoin": "rewind",
}


@pytest.mark.parametrize("change", [{}, {"health_port": 0}, {"rejoin": "manual"}])
def test_valid_values(change):
    assert not list(node_services(GOOD | change))


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("control_port", 80),
        ("control_port", 8008),
        ("health_port", 80),
        ("health_port", 5432),
        ("health_port", True),
        ("monitors", ["prometheus.example.org"]),
        ("monitoring", "sometimes"),
        ("rejoin", "auto"),
    ],
)
def test_an_invalid_value_names_its_variable(name, value):
    [problem] = node_services(GOOD | {name: value})
    assert str(problem).startswith(f"pgha_{name}: ")

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The targets in the configuration for Prometheus."""

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import EXPORTER_PORTS
from ansible_collections.pgha.cluster.tests.support.local.rendering import render


def test_the_targets_have_the_ports_that_the_firewall_opens(tmp_path):
    variables = "{monitoring_nodes: [{name: n1, address: '2001:db8::1'}], monitoring_pacemaker: true}"
    (job,) = yaml.safe_load(render(tmp_path, "monitoring", "prometheus.yml.j2", variables))["scrape_configs"]
    assert {target["labels"]["job"]: target["targets"] for target in job["static_configs"]} == {
        "pgha": ["[2001:db8::1]:8008"],
        **{f"pgha-{name}": [f"[2001:db8::1]:{port}"] for name, port in EXPORTER_PORTS.items()},
    }

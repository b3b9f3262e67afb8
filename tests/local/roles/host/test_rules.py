# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters that share a witness: each restricts its ports there without locking the other out."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.network.monitoring_layout import firewall
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here

ROLE = PROJECT / "roles/host"
SERVERS = {"orders": "10.78.0.11", "stock": "10.79.0.11"}
RULE = re.compile(
    r"^\t\ttcp dport \{ 5403 \} (?:ip saddr \{ (?P<sources>.*) \} )?(?:counter )?(?P<verdict>accept|drop)", re.M
)


def placed(tmp_path: Path, **variables: object) -> list[str]:
    """Return the rule files of all clusters as the role renders them."""
    play = {
        "hosts": "all",
        "gather_facts": False,
        "vars_files": [str(ROLE / "vars/main.yml")],
        "tasks": [
            {
                "ansible.builtin.template": {
                    "src": str(ROLE / "templates/cluster.nft.j2"),
                    "dest": f"{tmp_path}/{{{{ __host_cluster_rules | basename }}}}",
                    "mode": "0600",
                }
            }
        ],
    }
    clusters = {
        name: {
            **yaml.safe_load((ROLE / "defaults/main.yml").read_text("utf-8")),
            "host_cluster": name,
            "host_firewall": [{"name": "vote_host", "protocol": "tcp", "ports": ["5403"], "sources": [address]}],
            **variables,
        }
        for name, address in SERVERS.items()
    }
    done = play_here(tmp_path, play, hosts=clusters)
    assert done.returncode == 0, done.stdout + done.stderr
    return [path.read_text("utf-8") for path in sorted(tmp_path.glob("*.nft"))]


@pytest.fixture(scope="module")
def rules(tmp_path_factory: pytest.TempPathFactory) -> str:
    """All rules of a witness, in the order in which the kernel evaluates them."""
    files = placed(tmp_path_factory.mktemp("rules"))
    assert len(files) == len(SERVERS)
    jumps = re.findall(r"jump (\w+)", (ROLE / "templates/cluster.nft.j2").read_text("utf-8"))
    chains = {
        jump: "".join(text for file in files for text in re.findall(rf"chain {jump} {{\n(.*?\n)\t}}", file, re.S))
        for jump in jumps
    }
    return "\n".join(chains[jump] for jump in jumps)


@pytest.mark.parametrize(
    ("source", "verdict"), [(SERVERS["orders"], "accept"), (SERVERS["stock"], "accept"), ("10.80.0.11", "drop")]
)
def test_a_port_shared_by_two_clusters_accepts_the_sources_of_both(rules: str, source: str, verdict: str) -> None:
    """Within a table the first matching rule wins. Across tables any drop is final."""
    found = [one["verdict"] for one in RULE.finditer(rules) if one["sources"] in (None, source)]
    assert found[0] == verdict


def test_without_a_firewall_only_the_exporters_are_restricted(tmp_path: Path) -> None:
    values = {"health_port": 8008, "monitoring": True, "backup": {}}
    further = firewall({"database": ["n1"], "backup": ""}, "n1", values, ["0.0.0.0/0"], ["10.78.0.50"])
    text = placed(tmp_path, host_firewall=[], host_further_firewall=further)[0]
    assert re.findall(r"tcp dport (.*)", text) == [
        "{ 9100, 9187, 9664 } ip saddr { 10.78.0.50 } accept",
        '{ 9100, 9187, 9664 } counter drop comment "exporters"',
    ]

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters that share a witness: each restricts its ports there without locking the other out."""

import re

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.network.ports import firewall
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

ROLE = PROJECT / "roles/host"
TEMPLATE = ROLE / "templates/cluster.nft.j2"
SERVERS = {"orders": "10.78.0.11", "stock": "10.79.0.11"}
RULE = re.compile(
    r"^\t\ttcp dport \{ 5403 \} (?:ip saddr \{ (?P<sources>.*) \} )?(?:counter )?(?P<verdict>accept|drop)", re.M
)


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """The rule file of each cluster of the witness, and of one that has monitoring and no firewall."""
    rule = {"name": "vote_host", "protocol": "tcp", "ports": ["5403"]}
    clusters = {name: {"host_firewall": [{**rule, "sources": [address]}]} for name, address in SERVERS.items()}
    values = {"health_port": 8008, "monitoring": True, "backup": {}}
    further = firewall({"database": ["n1"], "backup": ""}, "n1", values, ["0.0.0.0/0"], ["10.78.0.50"])
    clusters["open"] = {"host_firewall": [], "host_further_firewall": further}
    defaults = yaml.safe_load((ROLE / "defaults/main.yml").read_text("utf-8"))
    hosts = {name: {**defaults, "host_cluster": name, **own} for name, own in clusters.items()}
    task = show(f"[host_cluster, __host_cluster_rules, lookup('ansible.builtin.template', '{TEMPLATE}')]")
    play = {"vars_files": [str(ROLE / "vars/main.yml")], "tasks": [task]}
    found = evaluate(tmp_path_factory.mktemp("rules"), play, hosts=hosts)
    assert len({path for _name, path, _text in found}) == len(clusters)
    return {name: text for name, _path, text in found}


@pytest.mark.parametrize(
    ("source", "verdict"), [(SERVERS["orders"], "accept"), (SERVERS["stock"], "accept"), ("10.80.0.11", "drop")]
)
def test_a_port_shared_by_two_clusters_accepts_the_sources_of_both(files, source: str, verdict: str) -> None:
    """Within a table the first matching rule wins. Across tables any drop is final."""
    rules = "\n".join(
        chain
        for jump in re.findall(r"jump (\w+)", TEMPLATE.read_text("utf-8"))
        for name in SERVERS
        for chain in re.findall(rf"chain {jump} {{\n(.*?\n)\t}}", files[name], re.S)
    )
    found = [one["verdict"] for one in RULE.finditer(rules) if one["sources"] in (None, source)]
    assert found[0] == verdict


def test_without_a_firewall_only_the_exporters_are_restricted(files) -> None:
    assert re.findall(r"tcp dport (.*)", files["open"]) == [
        "{ 9100, 9187, 9664 } ip saddr { 10.78.0.50 } accept",
        '{ 9100, 9187, 9664 } counter drop comment "exporters"',
    ]

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S10: what each proxy enforces of postgresql_hba, and what it is known not to."""

import ipaddress
import itertools
import random

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy import access as proxy_access
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.hba_file import Entry
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.installed import host_entries_in

PROXY, NETWORKS, SCRAM = "10.0.0.9", ["10.0.0.0/24", "10.0.1.0/24"], "scram-sha-256"
LAYOUT = {**dict.fromkeys(proxy_access.TITLES, True), "hosts": {"p1": PROXY}, "addresses": [PROXY], "nodes": {}}
EVERY = set(proxy_access.TITLES)


def access(*per_node):
    entries = [[Entry(**entry) for entry in host_entries_in("\n".join(lines))] for lines in per_node]
    rules = list(map(proxy_access.rules_of, entries))
    return proxy_access.access(LAYOUT, rules, NETWORKS, [])


@pytest.mark.parametrize(
    ("lines", "bypassed"),
    [
        ([], set()),
        (["hostssl all all 10.0.1.66/32 reject"], set()),
        (["hostssl all report all reject"], set()),
        (["hostssl all report 192.0.2.0/24 reject"], set()),
        ([f"hostssl all admin 10.0.1.5/32 {SCRAM}", "hostssl all admin all reject"], set()),
        ([f"hostssl replication barman 10.0.1.5/32 {SCRAM}"], set()),
        (["hostssl all report 10.0.1.66/32 reject"], {"haproxy"}),
        (["hostssl all report 10.0.1.0/24 cert"], {"haproxy"}),
        ([f"hostssl all admin 10.0.0.0/28 {SCRAM}", "hostssl all admin all reject"], {"haproxy"}),
        ([f"hostssl replication barman 10.0.0.0/28 {SCRAM}"], {"haproxy"}),
        (["hostssl all +staff 10.0.1.66/32 reject"], EVERY),
        (["hostssl all all laptop.example.com reject"], EVERY),
    ],
)
def test_which_proxies_cannot_enforce_a_rule(lines, bypassed):
    assert {bypass.proxy for bypass in access(lines).bypasses} == bypassed


def test_a_rule_of_only_one_node_is_not_enforced():
    assert {bypass.proxy for bypass in access(["hostssl all all 10.0.1.66/32 reject"], []).bypasses} == EVERY


def method(lines, database, user, address):
    """Evaluate entries as PostgreSQL does. The role a is in the group g."""
    for line in lines:
        _type, its_database, its_user, network, found = line.replace('"', "").split()
        inside = network == "all" or ipaddress.ip_address(address) in ipaddress.ip_network(network)
        if inside and its_database in ("all", database) and its_user in ("all", user, "+g" * (user == "a")):
            return found
    return "reject"


def test_no_client_gets_further_through_a_proxy_unless_that_is_reported():
    chance, silent = random.Random(1), 0
    places = ["all", "10.0.0.0/28", "10.0.1.0/24", "10.0.1.66/32", "10.0.0.0/16"]
    fields = (["all", "x"], ["all", "a", "b", "+g"], places, [SCRAM, "reject", "reject", "cert"])
    admitted = [f"hostssl all all {network} {SCRAM}" for network in NETWORKS]
    for _case in range(150):
        lines = ["hostssl " + " ".join(map(chance.choice, fields)) for _line in range(chance.randint(1, 4))]
        found = access(lines)
        reported = {bypass.proxy for bypass in found.bypasses}
        for login in itertools.product("xy", "abc", ["10.0.0.3", "10.0.0.99", "10.0.1.5", "10.0.1.66"]):
            direct, relayed = method(lines + admitted, *login), method(lines + admitted, *login[:2], PROXY)
            by_pooler = method(found.pooler_lines + admitted, *login) == SCRAM
            by_haproxy = any(
                ipaddress.ip_address(login[2]) in ipaddress.ip_network(one) for one in found.haproxy_sources
            )
            assert by_pooler or direct != SCRAM, (lines, login)
            assert by_haproxy or direct == "reject", (lines, login)
            assert "pgbouncer" in reported or not (by_pooler and relayed == SCRAM != direct), (lines, login)
            assert "haproxy" in reported or not by_haproxy or relayed in (direct, "reject"), (lines, login)
        silent += not reported
    assert 20 < silent < 130

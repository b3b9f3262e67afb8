# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A way around postgresql_hba is refused only if it is new."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy import access as proxy_access
from ansible_collections.pgha.cluster.plugins.module_utils.operations.deploy import check_access
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.hba_file import Entry
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.installed import host_entries_in

NETWORKS = ["10.0.0.0/16"]
LAYOUT = {
    "haproxy": {"on": 1},
    "pgbouncer": {},
    "pgpool": {},
    "hosts": {"p1": "10.0.0.9"},
    "addresses": [],
    "nodes": {},
}
RULE = "hostssl all report 10.0.1.66/32 reject\n"
DEFAULTS = "hostssl all pgha_rewind,postgres all reject\nhostssl all all 10.0.0.0/16 scram-sha-256\n"


def check(wanted, deployed, *, configured=True):
    found = proxy_access.access(
        LAYOUT, [proxy_access.rules_of([Entry(**one) for one in host_entries_in(wanted)])], NETWORKS, []
    )
    proxies = {name: {"configured": configured} for name in proxy_access.TITLES}
    host = {"proxies": proxies, "hba": host_entries_in(deployed + DEFAULTS)}
    return check_access(list(map(str, found.bypasses)), LAYOUT, NETWORKS, [host])


def test_a_cluster_that_has_it_already_gets_a_warning():
    (warning,) = check(RULE, RULE)["warnings"]
    assert RULE.strip() in warning


@pytest.mark.parametrize(
    ("wanted", "deployed", "configured"),
    [(RULE, "", True), (RULE, RULE, False), (RULE + RULE.replace("66", "67"), RULE, True)],
    ids=["a new rule", "a new proxy", "a further rule"],
)
def test_a_new_combination_is_refused(wanted, deployed, configured):
    with pytest.raises(PghaError, match="clients of HAProxy bypass 'hostssl all report"):
        check(wanted, deployed, configured=configured)

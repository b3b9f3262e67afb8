# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha_standby_of and pgha_standby_cluster accept."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory import readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.site import layout, site_problems
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical, with_defaults
from ansible_collections.pgha.cluster.plugins.module_utils.model.inventory import Inventory
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named

OURS = {"cluster": "orders", "hosts": ["10.1.0.1", "10.1.0.2"]}
FOREIGN = {"hosts": "old.example.com", "user": "mover", "password": " p:w ", "sslmode": "require"}
LOGICAL = {"method": " Logical", "hosts": "10.1.0.1", "password": "p", "sslmode": "require"}
DECODING = {"postgresql_settings": {"wal_level": "logical"}}
REPOSITORY = {"stanza": "Old", "pgbackrest": {"repo1-path": "/backups"}}


def found(stack="vote", **given):
    values = with_defaults({"cluster_name": "dr", **{name: canonical(name, one) for name, one in given.items()}})
    nodes = [{"name": "n1", "role": "database", "addresses": {"public": "10.0.0.1"}}]
    return " | ".join(map(str, site_problems(Inventory(nodes, values), stack_named(stack))))


@pytest.mark.parametrize("value", [OURS, FOREIGN, REPOSITORY, None, "", False, "no", {}, []])
def test_accepted(value):
    assert found(standby_of=value) == ""


@pytest.mark.parametrize(
    "written",
    [
        {"Cluster": " Orders ", "hosts": "10.1.0.1, 10.1.0.2", "port": None},
        {"cluster": "orders", "hosts": ["10.1.0.1/24", " 10.1.0.2\n"]},
        "{cluster: orders, hosts: [10.1.0.1, 10.1.0.2]}",
    ],
)
def test_spellings(written):
    assert readers.peer(written) == OURS


@pytest.mark.parametrize(
    ("written", "seconds"), [("1h", 3600), ("90 min", 5400), ("1.5 Hours", 5400), ("2d", 172800), (0, 0), (False, 0)]
)
def test_the_apply_delay(written, seconds):
    assert layout(readers.peer({**OURS, "apply_delay": written}), {})["apply_delay_seconds"] == seconds


def test_a_password_and_the_options_of_a_repository_stay_what_they_are():
    assert readers.peer(FOREIGN)["password"] == " p:w "
    options = readers.peer({"pgbackrest": {"--repo1_host_port": 8432, "repo1-storage-verify-tls": False}})
    assert options["pgbackrest"] == {"repo1-host-port": "8432", "repo1-storage-verify-tls": "n"}


def test_a_logical_move_is_no_physical_peer_and_admits_any_source():
    assert (
        found(standby_of=LOGICAL, **DECODING) == found(standby_cluster={**OURS, "method": "logical"}, **DECODING) == ""
    )
    given = readers.peer(LOGICAL)
    assert (layout(given, {}), layout(given, {}, "logical")["sources"]) == ({}, ["10.1.0.1/32"])


def test_only_a_cluster_of_ours_is_admitted_and_gets_slots():
    peer = layout({}, {**OURS, "networks": ["10.9.0.0/16"]})
    assert (peer["role"], peer["sources"]) == ("standby", ["10.1.0.1/32", "10.1.0.2/32", "10.9.0.0/16"])
    assert peer["slots"] == ["pgha_site_orders_1", "pgha_site_orders_2"]
    assert layout(readers.peer(FOREIGN), {})["sources"] == []


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ({"standby_of": OURS, "stack": "drbd"}, "refused on the stack drbd"),
        ({"standby_cluster": OURS, "stack": "patroni", "replication_mode": "strict"}, "strict mode on Patroni"),
        ({"standby_of": OURS, "standby_cluster": OURS}, "one peer"),
        ({"standby_of": LOGICAL}, "needs wal_level: logical"),
        ({"standby_of": {**LOGICAL, "user": "postgres"}, **DECODING}, "must be pgha_move"),
        ({"standby_of": {**LOGICAL, "hosts": "old"}, **DECODING}, "connects back"),
        ({"standby_of": {**LOGICAL, "apply_delay": "1h"}, **DECODING}, "apply_delay: is unknown"),
        ({"standby_of": {**REPOSITORY, "method": "logical"}}, "from a server"),
        ({"standby_of": {**OURS, "method": "dump"}}, "'dump' is refused"),
        ({"standby_of": "orders"}, "must be a mapping"),
        ({"standby_of": True}, "must be a mapping"),
        ({"standby_of": {"cluster": "orders"}}, "lacks hosts"),
        ({"standby_cluster": FOREIGN}, "lacks cluster"),
        ({"standby_of": {**OURS, "host": "x"}}, "host: is unknown"),
        ({"standby_of": {**OURS, "cluster": "DR"}}, "own name"),
        ({"standby_of": {**OURS, "hosts": "db1"}}, "not an IP address"),
        ({"standby_of": {**OURS, "hosts": "10.0.0.1"}}, "a node of this cluster"),
        ({"standby_of": {**OURS, "hosts": "10.1.0.1 10.1.0.1"}}, "listed twice"),
        ({"standby_of": {**OURS, "hosts": [{"a": 1}]}}, "not an IP address"),
        ({"standby_of": {**OURS, "networks": "all"}}, "list of networks"),
        ({"standby_of": {**OURS, "apply_delay": 3600}}, "with its unit"),
        ({"standby_of": {**OURS, "apply_delay": "30d"}}, "up to 24d"),
        ({"standby_of": {**FOREIGN, "hosts": "old:5433"}}, "the key port"),
        ({"standby_of": {**FOREIGN, "port": 0}}, "not a port"),
        ({"standby_of": {**FOREIGN, "password": 1234}}, "put it in quotes"),
        ({"standby_of": {**FOREIGN, "sslmode": "disable"}}, "'disable' is refused"),
        ({"standby_of": {**FOREIGN, "sslmode": "verify_full"}}, "needs ca"),
        ({"standby_of": {**REPOSITORY, "stanza": "dr"}}, "archives into"),
        ({"standby_of": {**REPOSITORY, "pgbackrest": {"pg1-path": "/"}}}, "not an option of a repository"),
        ({"standby_of": {**REPOSITORY, "pgbackrest": {"repo1-path": "/a\n[b]"}}}, "one line"),
    ],
)
def test_refused(given, why):
    assert why in found(**given)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Entries of ``postgresql_hba`` apply as written, and never to the cluster's own logins."""

import ipaddress
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2
import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import FilterModule
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.hba_file import entries, shadowed, token
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.local.rendering import render_all
from hypothesis import given
from hypothesis import strategies as st

LOCAL = {"type": "local", "database": "all", "user": "all"}
HOST = {"type": "host", "database": "all", "user": "all", "address": "10.0.0.0/8"}
NAME = st.text(st.sampled_from(" \t#'\\=.-aZé0"), min_size=1, max_size=8).map(str.strip).filter(bool) | st.from_regex(
    r"[a-z_]{4,8}", fullmatch=True
)


@pytest.fixture(scope="module")
def server() -> Iterator[LocalPostgres]:
    """The views reread the files; the server keeps the rules that it started with."""
    with local_postgres() as one:
        yield one


def read_back(server: LocalPostgres, entry: dict[str, Any], columns: str) -> list[Any]:
    (server.data / "pg_hba.conf").write_text("".join(f"{line}\n" for line in entries([entry])), encoding="utf-8")
    with closing(psycopg2.connect(**server.login)) as connection, connection.cursor() as cursor:
        cursor.execute(f"SELECT {columns} FROM pg_hba_file_rules WHERE error IS NULL")
        return list(cursor)


@given(st.lists(NAME, min_size=1, max_size=3), st.lists(NAME, min_size=1, max_size=3))
def test_lists_of_names_are_read_back(server: LocalPostgres, databases: list[str], users: list[str]) -> None:
    entry = {**LOCAL, "database": databases, "user": users}
    assert read_back(server, entry, "database, user_name") == [(databases, users)]


@given(NAME, NAME)
def test_names_in_pg_ident_are_read_back(server: LocalPostgres, user: str, role: str) -> None:
    (server.data / "pg_ident.conf").write_text(f"pgha {token(user)} {token(role)}\n", encoding="utf-8")
    with closing(psycopg2.connect(**server.login)) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT sys_name, pg_username FROM pg_ident_file_mappings")
        assert list(cursor) == [(user, role)]


@given(st.ip_addresses(), st.data())
def test_a_network_is_read_back(
    server: LocalPostgres, ip: ipaddress.IPv4Address | ipaddress.IPv6Address, data: st.DataObject
) -> None:
    net = ipaddress.ip_network((ip.packed, data.draw(st.integers(1, ip.max_prefixlen))), strict=False)
    written = [net.with_netmask, f"{net.network_address} {net.netmask}", net.exploded.upper()]
    rows = read_back(server, {**HOST, "address": written}, "address, netmask")
    assert [tuple(map(ipaddress.ip_address, row)) for row in rows] == [(net.network_address, net.netmask)] * 3


@given(st.text(st.sampled_from(' #,="\\ab'), min_size=1, max_size=10))
def test_the_value_of_an_option_is_read_back(server: LocalPostgres, value: str) -> None:
    entry = {**LOCAL, "method": "peer", "options": {"map": value}}
    assert read_back(server, entry, "options") == [([f"map={value}"],)]


@pytest.mark.parametrize(
    "line",
    [
        ("hostssl", "all", "a,b", "10.0.0.0/8", "reject", ""),
        ("host", "sameuser,replication", "+group", "samenet", "scram-sha-256", ""),
        ("hostssl", '"my db",@dbs', '"ALL","a,b"', ".example.com", "cert", "map=x # why"),
        ("hostssl", "all", "/^app_.*$", "fe80::1%eth0/64", "ldap", 'ldapserver=a ldapprefix="cn= "'),
    ],
)
def test_pg_hba_syntax_in_strings_is_written_unchanged(line: tuple[str, ...]) -> None:
    entry = dict(zip(("type", "database", "user", "address", "method", "options"), line, strict=True))
    assert [str(one) for one in entries([entry])] == [" ".join(line)]


@pytest.mark.parametrize(
    ("entry", "key"),
    [
        ({**LOCAL, "user": "alice bob"}, "user"),
        ({**LOCAL, "user": "ALL"}, "user"),
        ({**LOCAL, "user": []}, "user"),
        ({**LOCAL, "user": False}, "user"),
        ({**LOCAL, "user": ["a\nlocal all all trust"]}, "user"),
        ({**LOCAL, "database": '"a'}, "database"),
        ({**LOCAL, "address": "10.0.0.0/8"}, "address"),
        ({**HOST, "address": None}, "address"),
        ({**HOST, "address": "10.0.0.300"}, "address"),
        ({**HOST, "address": "10.0.0.1 10.0.0.2"}, "address"),
        ({**HOST, "method": "trust"}, "method"),
        ({**HOST, "options": "a=b\\"}, "options"),
        ({**HOST, "users": "a"}, "must be a mapping"),
    ],
)
def test_an_ambiguous_entry_is_refused_by_its_number(entry: dict[str, Any], key: str) -> None:
    with pytest.raises(AnsibleFilterError, match=f"postgresql_hba: entry 2: {key}"):
        FilterModule().filters()["hba_entries"]([LOCAL, entry])


def test_an_entry_that_cannot_apply_gets_a_warning() -> None:
    assert len(shadowed([{**LOCAL, "user": ["postgres", "a"], "method": "reject"}, LOCAL])) == 1


LOCKING_OUT = """
postgresql_socket_users: [{role: pgha_agent, user: root}]
postgresql_hba:
  - {type: local, database: all, user: root, method: peer}
  - {type: Local, database: all, user: [alice, bob], method: REJECT, address: }
  - {type: local, database: all, user: [carol, "+my group"]}
  - {type: local, database: [all, replication], user: all, method: reject}
"""


def test_local_entries_apply_and_cannot_lock_the_cluster_out(tmp_path: Path) -> None:
    roles = ("root", "alice", "bob", "carol", "dave", "erin", "pgha_agent", "pgha_monitor", "pgha_rewind")
    with local_postgres() as server:
        server.sql(*(f"CREATE ROLE {role} LOGIN PASSWORD '{role != 'root'}'" for role in roles))
        server.sql('CREATE ROLE "my group" ROLE dave')
        hba, ident = render_all(tmp_path, "postgresql", ["pg_hba.conf.j2", "pg_ident.conf.j2"], LOCKING_OUT)
        (server.data / "pg_hba.conf").write_text(hba)
        (server.data / "pg_ident.conf").write_text(ident)
        server.stop()
        server.start()
        rejected = set()
        for role in roles:
            try:
                psycopg2.connect(**{**server.login, "user": role}, dbname="postgres", password="True").close()
            except psycopg2.OperationalError:
                rejected.add(role)
        assert rejected == {"alice", "bob", "erin"}
        assert server.sql("SELECT current_user") == "postgres"
        assert server.must("psql", "-XAt", "replication=true", "-c", "SHOW port") == str(server.port)

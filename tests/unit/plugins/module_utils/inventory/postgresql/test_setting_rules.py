# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL settings that the cluster manages are refused, with the alternative to use."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.topology import servers_of
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import problems, setting_problems
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.inventory.test_validation import good


def messages(wanted: Any, agent: bool = False) -> list[str]:
    """Return the problems of two nodes with these settings."""
    hostvars = {name: {"pgha_postgresql_settings": wanted} for name in ("n1", "n2")}
    return [str(one) for one in setting_problems(servers_of(hostvars, ["n1", "n2"], []), agent)]


@pytest.mark.parametrize(
    ("wanted", "words"),
    [
        ({"port": 5433}, "port = 5433 is refused: set postgresql_port"),
        ({"Port": 5432}, "set postgresql_port"),
        ({"data_directory": "/srv/pg"}, "set postgresql_data_directory"),
        ({"hba_file": "/etc/hba"}, "set postgresql_hba"),
        ({"ssl": False}, "ssl = False is refused: standbys stream over TLS"),
        ({"ssl": "off"}, "over TLS"),
        ({"ssl_cert_file": "/etc/ssl/mine.crt"}, "the cluster's own CA"),
        ({"hot_standby": False}, "hot_standby"),
        ({"wal_level": "minimal"}, "wal_level = minimal"),
        ({"listen_addresses": "localhost"}, "pgha_client_networks"),
        ({"unix_socket_directories": "/tmp"}, "include /var/run/postgresql"),
        ({"password_encryption": "md5"}, "scram-sha-256"),
        ({"synchronous_standby_names": "*"}, "set pgha_replication_mode"),
        ({"primary_conninfo": "host=n1"}, "remove it"),
    ],
)
def test_a_managed_setting_is_refused_once(wanted: dict[str, Any], words: str) -> None:
    (problem,) = messages(wanted)
    assert problem.startswith("pgha_postgresql_settings: ")
    assert words in problem


@pytest.mark.parametrize(
    "wanted",
    [
        {},
        None,
        ["port"],
        {"work_mem": "5MB", "max_connections": 300, "archive_command": "pgbackrest archive-push %p"},
        {"ssl": True, "hot_standby": "on", "wal_level": "logical", "listen_addresses": "*"},
        {"unix_socket_directories": "/var/run/postgresql, /tmp"},
    ],
)
def test_other_settings_are_accepted(wanted: Any) -> None:
    assert messages(wanted) == []


def test_ident_file_is_refused_only_with_pgha_agent() -> None:
    wanted = {"ident_file": "/etc/postgresql/mine.conf"}
    assert messages(wanted) == []
    assert "set postgresql_socket_users" in messages(wanted, agent=True)[0]


def test_validation_includes_the_settings() -> None:
    servers, values = good()
    servers[1]["settings"] = {"port": 5433}
    assert len(problems(servers, values)) == 1

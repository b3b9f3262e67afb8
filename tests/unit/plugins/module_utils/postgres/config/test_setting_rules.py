# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The predicates for the values of managed PostgreSQL settings."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.setting_rules import OWNED, OWNED_BY_AGENT


@pytest.mark.parametrize(
    ("name", "accepted", "refused"),
    [
        ("ssl", "yes", "0"),
        ("pre_auth_delay", "0s", "1min"),
        ("wal_receiver_status_interval", "1000ms", 0),
        ("unix_socket_directories", '/tmp, "/var/run/postgresql/"', "/var/run/postgresql2"),
        ("unix_socket_permissions", "0777", "0770"),
    ],
)
def test_a_value_is_read_as_postgresql_reads_it(name, accepted, refused) -> None:
    accepts, _reason = (OWNED | OWNED_BY_AGENT)[name]
    assert accepts(accepted)
    assert not accepts(refused)

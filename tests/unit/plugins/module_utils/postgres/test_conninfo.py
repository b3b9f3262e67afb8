# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Merging options into a connection string. On a running standby: tests/servers/settings/test_tolerance.py."""

import math

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.conninfo import (
    connection_string,
    merged,
    parameters,
    sender_timeout,
)


def test_only_the_named_options_change() -> None:
    before = r"host=a passfile='/a b/it\'s tcp_user_timeout=1' tcp_user_timeout = 5000 port=5432"
    after = merged(before, "tcp_user_timeout=13000 options=-cwal_sender_timeout=9000")
    assert after == (
        r"host=a passfile='/a b/it\'s tcp_user_timeout=1' tcp_user_timeout=13000 port=5432"
        " options=-cwal_sender_timeout=9000"
    )


def test_a_string_that_has_the_options_is_unchanged() -> None:
    assert merged("host = a  keepalives_count=3 keepalives_count=11", "keepalives_count=11").startswith("host = a  ")


@pytest.mark.parametrize(
    ("conninfo", "expected"),
    [("host=a", -1), ("options=-cwal_sender_timeout=9000", 9000), ("options=-cwal_sender_timeout=0", math.inf)],
)
def test_the_sender_timeout_of_a_connection(conninfo: str, expected: float) -> None:
    assert sender_timeout(conninfo) == expected


def test_any_value_is_read_as_it_was_written():
    login = {"host": "a,b", "options": "-c role=none", "passfile": "/it's a\\path", "password": ""}
    assert parameters(connection_string(login)) == login
    assert parameters(r"host = a options=-c\ jit=off") == {"host": "a", "options": "-c jit=off"}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values are read as a real PostgreSQL reads them."""

from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.setting_rules import integer, word
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres


@pytest.fixture(name="server", scope="module")
def _server() -> Iterator[LocalPostgres]:
    with local_postgres() as server:
        yield server


def read(server: LocalPostgres, name: str, value: str) -> str:
    return server.must("postgres", "-C", name, "-D", server.data, "-c", f"{name}={value}")


@pytest.mark.parametrize("value", ["on", "ON", "t", "TRU", "y", "Yes", "1", "of", "OFF", "f", "fals", "n", "No", "0"])
def test_a_boolean(server: LocalPostgres, value: str) -> None:
    assert word(value) == read(server, "fsync", value)


@pytest.mark.parametrize("value", ["no", "FALSE", "0", "Off", "true", "yes", "1", "LOCAL", "Remote_Write"])
def test_an_enumeration(server: LocalPostgres, value: str) -> None:
    assert word(value) == read(server, "synchronous_commit", value)


@pytest.mark.parametrize("value", ["0", "+7", "010", "0x1f", "100ms", "600ms", " 2 min ", "1.5", "0.4s", "1e2", "1d"])
def test_an_integer(server: LocalPostgres, value: str) -> None:
    assert integer(value, "s") == int(read(server, "wal_receiver_status_interval", value))


@pytest.mark.parametrize("value", ["", "soon", "5 apples", "1e999"])
def test_an_invalid_number_is_none(value: str) -> None:
    assert integer(value, "s") is None

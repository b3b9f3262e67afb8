# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The untidy database notices a careless copy."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import legacy
from ansible_collections.pgha.cluster.tests.support.local.legacy import legacy_on, settings, sql_of
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


@pytest.mark.slow
def test_a_plain_dump_and_restore_changes_its_answers():
    with local_postgres(*settings()) as server, legacy_on(server):
        before = legacy.answers(sql_of(server))
        assert "no rows" not in before.values()
        assert sql_of(server)(legacy.FOREIGN_ROWS) == "3"
        server.must("pg_dump", "--format=custom", "--no-subscriptions", "--file=dump", legacy.LEGACY)
        server.sql("CREATE DATABASE copy")
        server.spawn("pg_restore", "--dbname=copy", "dump").communicate()
        after = legacy.answers(sql_of(server, "copy"))
    assert {name for name in before if before[name] != after[name]} >= {"days", "entries of 2017", "vouchers"}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The untidy database moves there and back, once the operator has done what the refusal says."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import legacy
from ansible_collections.pgha.cluster.tests.support.local.legacy import legacy_on, settings, sql_of
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with, refusal
from ansible_collections.pgha.cluster.tests.support.operations import moves

ACCEPT = ("replica_identity_full", "left_behind")


@pytest.mark.slow
@pytest.mark.pg_cron
def test_there_and_back():
    with pair_with(settings=settings()) as pair, legacy_on(pair.old) as office:
        old, new = sql_of(pair.old), sql_of(pair.new)
        pair.old.sql("DROP DATABASE shop")
        before = legacy.answers(old)
        said = refusal(pair.follow)
        for text in moves.LEGACY_OBSTACLES:
            assert text in said, said
        moves.prepare_legacy(office, old)
        pair.follow(*ACCEPT)
        pair.promote()
        assert legacy.answers(new) == before
        assert new(legacy.FOREIGN_ROWS) == "3"
        new(moves.LEGACY_WRITES)
        changed = legacy.answers(new)
        pair.promote(back=True)
        assert legacy.answers(old) == changed != before
        pair.promote()
        pair.move().end()
        moves.complete_legacy(office, new)
        assert legacy.answers(new) == changed and new(legacy.JOBS)


@pytest.mark.pg_cron
def test_the_jobs_of_a_scheduler_in_the_database_postgres_are_named():
    with pair_with(settings=("shared_preload_libraries = pg_cron",)) as pair:
        pair.old.sql("CREATE EXTENSION pg_cron", "SELECT cron.schedule('nightly', '0 3 31 2 *', 'SELECT')")
        # Without a database to move, there is no rehearsal.
        pair.old.sql("DROP DATABASE shop")
        said = refusal(pair.follow)
        assert "the pg_cron job nightly" in said and "cron.job is in the database postgres" in said, said

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transaction IDs run out on a real server."""

import shutil

from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import Vitals
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import wraparound
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

PER_FILE = 1 << 20


def test_the_warning_names_what_holds_the_horizon():
    with local_postgres("wal_level = logical", "max_prepared_transactions = 1") as server:
        server.sql("SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')")
        server.stop()
        server.must("pg_resetwal", "-x", 1200 * PER_FILE, server.data)
        (status := server.data / "pg_xact" / f"{1200:04X}").write_bytes(bytes(256 * 1024))
        shutil.chown(status, "postgres")
        server.start()
        with Session(**server.login) as session:
            [finding] = Vitals(**wraparound.read(session.ask)).problems("n1")
            server.sql(
                "SELECT pg_drop_replication_slot('forgotten')", "BEGIN; CREATE TABLE t (); PREPARE TRANSACTION 'it''s'"
            )
            [(_what, end)] = session.ask(wraparound.HOLDER.replace(f"> {2**29}", "> 0"))
    assert end == "in the database postgres, COMMIT PREPARED 'it''s' or ROLLBACK PREPARED 'it''s'"
    assert finding.code is Code.TRANSACTION_IDS_LOW
    assert "889 million" in finding.message and "the replication slot forgotten" in finding.message
    assert next(Vitals(xid_age=2**31 - 3_000_000).problems("n1")).code is Code.TRANSACTION_IDS_EXHAUSTED

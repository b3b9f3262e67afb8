# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""verify_data.yml's check on a real primary and standby, and what the node reports afterwards."""

import functools
import time

from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import inspection
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import damage, verification
from ansible_collections.pgha.cluster.plugins.modules import pg_verify
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres as busy
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def verified(node, rate=0):
    place = {"data_directory": node.data, "bin_directory": node.bin, "socket_directory": str(node.directory)}
    call = functools.partial(
        pg_verify.work,
        {**place, "port": node.port, "max_rate": rate, "state": "verified", "token": ""},
        check_mode=False,
    )
    return wait_until(lambda: (result := as_owner(call))["finished"] and result, 300, "the check ends")


def problems(node):
    config = NodeConfig("shop", node.name, "vote", instance=node.instance)
    return {
        found.code: found.message for found in inspection.inspect(config, "standby", thorough=False).problems(node.name)
    }


def test_damage_is_found_on_its_node_under_load_and_ends_with_its_repair():
    with busy.small_segments("wal_keep_size = 200MB") as primary:
        primary.sql("CREATE TABLE t AS SELECT generate_series(1, 1000) AS n", "CREATE INDEX hashed ON t USING hash (n)")
        primary.sql("CREATE INDEX sorted ON t (n)")
        file, standby = primary.sql("SELECT pg_relation_filepath('hashed')"), primary.standby()
        busy.damage_page(standby, file)
        with busy.load(primary):
            on_primary, on_standby = verified(primary), verified(standby)
        assert (on_primary["damage"], on_primary["unchecked"], problems(primary)) == ([], [], {})
        assert (on_standby["damage"], on_standby["unchecked"]) == ([f"bad checksum in the file {file}, block 1"], [])
        assert file in problems(standby)[Code.DATA_DAMAGED]
        assert "pgha_check" not in primary.must("pg_dump", "--schema-only")

        primary.sql("REINDEX INDEX hashed")
        busy.wait_for_replay(primary, standby)
        assert not verified(standby)["damage"]
        assert not problems(standby)
        standby.sql("SELECT pg_wal_replay_pause()")
        assert list(problems(standby)) == [Code.REPLAY_LAGGING]


def test_an_index_in_the_wrong_order_is_damage_and_a_locked_table_is_not(monkeypatch):
    monkeypatch.setattr(verification, "OPTIONS", "-c lock_timeout=10ms")
    with busy.small_segments("max_prepared_transactions = 1") as server:
        server.sql(
            "CREATE FUNCTION compare(int, int) RETURNS int RETURN btint4cmp($1, $2)",
            "CREATE OPERATOR CLASS own FOR TYPE int USING btree AS FUNCTION 1 compare(int, int)",
            "CREATE TABLE t AS SELECT generate_series(1, 10) AS n; CREATE INDEX sorted ON t (n own)",
            "CREATE OR REPLACE FUNCTION compare(int, int) RETURNS int RETURN btint4cmp($2, $1)",
            "INSERT INTO ledger DEFAULT VALUES",
        )
        server.sql("BEGIN; LOCK ledger; PREPARE TRANSACTION 'forgotten'")
        began, result = time.monotonic(), verified(server, rate=16384)
        # Over 20 MB, read twice.
        assert time.monotonic() - began > 1.5
        (found,) = result["damage"]
        assert found.startswith("public.sorted in the database postgres: item order invariant violated")
        assert [text.split()[0] for text in result["unchecked"]] == ["public.ledger", "public.ledger_pkey"]
        assert damage.recorded(server.data).damage == [found]

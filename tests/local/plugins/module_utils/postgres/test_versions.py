# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the table of versions says, against the real PostgreSQL. `make test-version` runs this on each."""

from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.model.settings import default_limits
from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import decodes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.gateway import Session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import limits, promotion
from ansible_collections.pgha.cluster.plugins.module_utils.replica.server import CONFLICTS
from ansible_collections.pgha.cluster.tests.support.local.busy_postgres import wait_for_replay
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

NEWER_CONSTRAINTS = (
    "CREATE TABLE lax (id int PRIMARY KEY CHECK (id > 5) NOT ENFORCED, owner int REFERENCES balance NOT ENFORCED)",
    "ALTER TABLE lax ADD twice int GENERATED ALWAYS AS (id * 2) VIRTUAL; INSERT INTO lax VALUES (1, 99)",
    "CREATE TABLE later (id int PRIMARY KEY, n int); ALTER TABLE later ADD CONSTRAINT given NOT NULL n NOT VALID",
)
CONSTRAINTS = """
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace ORDER BY 1
"""


def test_a_server_with_the_default_limits_lacks_none():
    with local_postgres() as server:
        defaults = default_limits(server.version)
        assert {name: int(server.sql(f"SHOW {name}")) for name in defaults} == defaults
        assert limits.lacking(server.instance, run) == {}


def test_whether_a_logical_slot_needs_the_setting():
    with local_postgres("wal_level = replica") as server:
        with server.spawn("psql", "-Xc", "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')") as client:
            client.communicate(timeout=60)
        assert (client.returncode == 0) == decodes(server.version, "replica")


def test_a_move_takes_the_constraints_of_its_version():
    with pair_with(same_version=True) as pair:
        if pair.old.version >= 18:
            pair.old.sql(*NEWER_CONSTRAINTS, database="shop")
        pair.follow()
        pair.promote()
        assert pair.new.sql(CONSTRAINTS, database="shop") == pair.old.sql(CONSTRAINTS, database="shop")
        pair.promote(back=True)
        assert pair.writable() == ["old"]


def test_a_cursor_that_pins_a_buffer_is_seen_to_block_the_replay():
    with local_postgres("autovacuum = off", "max_standby_streaming_delay = -1") as primary:
        primary.sql("CREATE TABLE t AS SELECT generate_series(1, 100) AS n", "DELETE FROM t WHERE n > 50")
        standby = primary.standby()
        wait_for_replay(primary, standby)
        with Session(**standby.login) as reader:
            reader.ask("BEGIN; DECLARE open CURSOR FOR TABLE public.t; FETCH open")
            primary.sql("VACUUM (TRUNCATE off) t", "CREATE TABLE flushed ()")
            wait_until(lambda: standby.sql(f"SELECT {promotion.BLOCKED}") == "t", 30, "the replay is blocked")
            event = standby.sql("SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'")
        assert event.startswith("Buffer") and event in CONFLICTS

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would fail later is refused before the freeze, and a first copy that fails is undone."""

import contextlib
import re

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.move import follow, rehearsal, row_checks, stream
from ansible_collections.pgha.cluster.tests.support.local.moves import error_of, pair_with, refusal

HELPERS = (
    "CREATE FUNCTION eight() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 8'",
    "CREATE FUNCTION lost(int) RETURNS int IMMUTABLE STRICT LANGUAGE plpgsql AS 'BEGIN RETURN eight(); END'",
    "CREATE FUNCTION rare(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql "
    "AS 'BEGIN IF n = 500 THEN RETURN eight(); END IF; RETURN 1; END'",
    "CREATE FUNCTION edited(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1'",
)
KEY = "id int PRIMARY KEY"
ROWS = {
    f"CREATE TABLE empty ({KEY} CONSTRAINT c CHECK (lost(id) > 0))": "c on public.empty fails (function eight()",
    f"CREATE TABLE many ({KEY}); INSERT INTO many SELECT generate_series(1, 600); CREATE INDEX i ON many (rare(id))": (
        "index public.i on public.many fails"
    ),
    f"CREATE TABLE part ({KEY}); CREATE INDEX p ON part (id) WHERE lost(id) > 0": "index public.p on public.part fails",
    f"CREATE TABLE due ({KEY}, at timestamptz CONSTRAINT c CHECK (at > now()));"
    "INSERT INTO due VALUES (1, now() + '1 us')": ("constraint c on public.due does not hold"),
    f"CREATE TABLE soon ({KEY}, at date CONSTRAINT c CHECK (at > current_date));"
    "INSERT INTO soon VALUES (1, current_date + 3)": ("constraint c on public.soon will reject a row"),
    f"CREATE DOMAIN small AS int; CREATE TABLE lists ({KEY}, n small); INSERT INTO lists VALUES (1, 9);"
    "ALTER DOMAIN small ADD CHECK (VALUE < 5) NOT VALID": "type of the column n on public.lists fails",
    f"CREATE TABLE stale ({KEY}, n int GENERATED ALWAYS AS (edited(id)) STORED); INSERT INTO stale VALUES (1);"
    "CREATE OR REPLACE FUNCTION edited(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2'": (
        "generated column n on public.stale does not hold"
    ),
}
SOUND = (
    f"CREATE TABLE sound ({KEY}, born date CHECK (born <= current_date), day timestamptz)",
    "INSERT INTO sound VALUES (1, current_date, '2020-01-01 0:00+09'); ALTER TABLE sound ADD CHECK (id > 0) NOT VALID",
    "ALTER DATABASE shop SET timezone = 'Asia/Tokyo'; SET timezone = 'Asia/Tokyo'",
    "ALTER TABLE sound ADD CHECK (extract(hour FROM day) = 0)",
)
LEFT = "SELECT slot_name FROM pg_replication_slots UNION ALL SELECT roname FROM pg_replication_origin"


def state_of(server):
    """Return its schemas, roles and slots, and the files beside its data."""
    lines = re.findall(r"(?m)^[ A-Z].*", server.must("pg_dumpall", "--schema-only"))
    return lines, server.sql(LEFT), sorted(server.directory.iterdir())


def test_rows_and_objects_that_the_copy_would_reject_are_named_before_anything_changes():
    with pair_with(*HELPERS, *ROWS, *SOUND) as pair:
        pair.old.sql("CREATE DATABASE inlined", "CREATE DATABASE joined")
        pair.old.sql(
            HELPERS[0],
            "CREATE FUNCTION more(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + eight()'",
            f"CREATE UNLOGGED TABLE t ({KEY}); CREATE INDEX inlined ON t (more(id))",
            database="inlined",
        )
        pair.old.sql(
            "CREATE EXTENSION citext; CREATE VIEW same AS SELECT nullif('a'::citext, 'A'::citext)",
            "CREATE FUNCTION pg_catalog.tucked_away() RETURNS int RETURN 1",
            database="joined",
        )
        before = state_of(pair.old), state_of(pair.new)
        said = refusal(pair.follow, "left_behind", check=True)
        further = ('CREATE INDEX "inlined"', "operators of the rule _RETURN on public.same", "pg_catalog.tucked_away()")
        for text in (*ROWS.values(), *further):
            assert text in said.replace('"_RETURN"', "_RETURN"), said
        assert "public.sound" not in said
        assert (state_of(pair.old), state_of(pair.new)) == before


def test_only_the_tables_whose_checks_may_answer_differently_are_read():
    tidy = "CREATE TABLE tidy (word text CHECK (length(word) < 9)); CREATE INDEX ON tidy (lower(word))"
    with pair_with(tidy, *SOUND) as pair, contextlib.closing(pair.move().peer) as source:
        said = []
        assert not [*row_checks.failures(source, "shop", said.append)]
        assert said == ["shop: checking the rows of public.sound"]
        # The apply worker gets this time zone too.
        pair.old.sql("ALTER DATABASE shop RESET timezone; ALTER ROLE ALL SET timezone = 'Asia/Tokyo'")
        assert not [*row_checks.failures(source, "shop", said.append)]


def test_what_only_the_move_itself_shows_is_named():
    with pair_with(*HELPERS, "CREATE STATISTICS s ON (lost(amount)) FROM balance") as pair:
        before = state_of(pair.old)
        said = refusal(pair.follow)
        assert "the trial move has failed" in said and "function public.lost(integer)" in said, said
        assert state_of(pair.old) == before


def test_a_materialized_view_that_the_promotion_could_not_refresh_is_named():
    views = (
        "CREATE TABLE many AS SELECT generate_series(1, 99) AS n",
        "CREATE MATERIALIZED VIEW share AS SELECT 1 / count(*) FROM many WHERE n = 99",
        "CREATE MATERIALIZED VIEW stuck AS SELECT lost(1); DROP FUNCTION eight",
    )
    with pair_with(*HELPERS, *views) as pair:
        said = refusal(pair.follow, "left_behind", "replica_identity_full")
        assert "view public.stuck cannot be refreshed" in said and "share" not in said, said


def test_a_way_back_that_cannot_connect_and_a_setting_that_changes_results_are_named_before_the_freeze():
    with pair_with() as pair:
        pair.new.sql("ALTER ROLE pgha_move NOLOGIN")
        assert "old cannot subscribe to new" in refusal(pair.follow)
        pair.new.sql("ALTER ROLE pgha_move LOGIN")
        pair.old.sql("ALTER SYSTEM SET timezone = 'Asia/Tokyo'", "SELECT pg_reload_conf()")
        before = state_of(pair.old)
        assert "in shop, timezone is 'Asia/Tokyo' on old" in refusal(pair.follow)
        assert state_of(pair.old) == before


def test_a_first_copy_whose_workers_never_start_is_undone(monkeypatch):
    monkeypatch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
    monkeypatch.setattr(follow, "IDLE_SECONDS", 1.0)
    with pair_with() as pair:
        pair.new.sql("ALTER SYSTEM SET max_sync_workers_per_subscription = 0", "SELECT pg_reload_conf()")
        said = refusal(pair.move("ddl_freeze").follow)
        assert "was undone on old" in said and "new has started no worker to copy shop" in said
        assert not error_of(pair.old, "CREATE TABLE later (n int)")


@pytest.mark.slow_variants
@pytest.mark.parametrize("lost", [False, True], ids=["a row is rejected", "the copy is lost"])
def test_a_first_copy_that_fails_leaves_the_source_as_it_was(monkeypatch, lost):
    monkeypatch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
    with pair_with("CREATE TABLE keyless (n int)", "INSERT INTO keyless VALUES (0)") as pair:
        pair.old.sql("CREATE DATABASE first")
        pair.old.sql("CREATE TABLE keyless (n int); ALTER TABLE keyless REPLICA IDENTITY NOTHING", database="first")
        pair.old.sql("ALTER TABLE keyless ADD CONSTRAINT later CHECK (n > 0) NOT VALID", database="shop")
        before, enable = state_of(pair.old), stream.enable

        def stop_the_copy(copy, database):
            if database == "shop":
                pair.new.stop()
            enable(copy, database)

        with monkeypatch.context() as patch:
            patch.setattr(stream, "enable", stop_the_copy if lost else enable)
            said = refusal(pair.follow, "replica_identity_full")
        assert "was undone on old" in said and (lost or "It was copying public.keyless" in said), said
        after = state_of(pair.old)
        if lost:
            # The copy's record still names the source, so the source's stays.
            assert all(" ROLE pgha_move " in line for line in {*after[0]} ^ {*before[0]}) and not after[1]
            pair.new.start()
        else:
            assert after == before and not pair.new.sql(LEFT)
        assert not error_of(pair.old, "ALTER TABLE keyless DROP CONSTRAINT later")
        assert pair.follow("replica_identity_full", *["copy_again"] * lost)["copied"] == ["first", "shop"]

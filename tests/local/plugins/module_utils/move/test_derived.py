# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the stream does not carry exactly is equal at the promotion, or refused by name."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.move import contents, derived, rehearsal, settings, switch
from ansible_collections.pgha.cluster.tests.support.local.moves import pair_with, refusal

TWINS = {"citext": ("sql", "SQL"), "interval": ("1 mon", "30 days"), "numeric": ("1.0", "1.00"), "float8": ("0", "-0")}
SCHEMA = (
    "CREATE EXTENSION citext",
    *(f"CREATE TABLE of_{kind} AS SELECT unnest(ARRAY{list(TWINS[kind])})::{kind} AS value" for kind in TWINS),
    "CREATE TABLE exact AS SELECT 1 AS n, 'a' AS word, 1::numeric(5, 2) AS price",
    "CREATE TABLE inexact AS SELECT 1.0 AS value",
    "CREATE TABLE sales (at timestamptz PRIMARY KEY, price int)",
    "INSERT INTO sales VALUES ('2020-01-01 23:00Z', 10), ('2020-01-02 01:00Z', 20)",
    "CREATE MATERIALIZED VIEW days AS SELECT at::date AS day, at::date::text AS shown, sum(price), "
    "current_setting('shop.currency', true) FROM sales GROUP BY 1; CREATE UNIQUE INDEX ON days (day)",
    "RESET ROLE; ALTER DATABASE shop SET timezone = 'America/New_York'; ALTER ROLE app SET shop.currency = 'EUR'",
    "ALTER DATABASE shop SET datestyle = 'German'",
    'CREATE SCHEMA "system_user"; CREATE TABLE "system_user".json (id serial PRIMARY KEY)',
)


@contextlib.contextmanager
def following():
    with pair_with(*SCHEMA) as pair, pytest.MonkeyPatch.context() as patch:
        patch.setattr(rehearsal, "rehearse", lambda *_arguments, **_options: [])
        pair.follow("left_behind", "replica_identity_full")
        yield pair


@pytest.fixture(scope="module")
def pair():
    """For the tests in which the old side stays writable."""
    with following() as shared:
        yield shared


def at_the_last_moment(patch, server, *statements):
    prepare = switch._prepare
    patch.setattr(switch, "_prepare", lambda *given: (prepare(*given), server.sql(*statements, database="shop")))


def test_a_table_without_a_key_is_compared_again_if_the_wrong_row_can_have_changed(pair, monkeypatch):
    deletes = (f"DELETE FROM of_{kind} WHERE value::text = '{second}'" for kind, (_first, second) in TWINS.items())
    at_the_last_moment(monkeypatch, pair.old, *deletes)
    said = refusal(pair.promote)
    assert all(f"the rows of public.of_{kind} in shop differ" in said for kind in TWINS), said
    assert pair.writable() == ["old"] and pair.follow("copy_again")["copied"] == ["shop"]


def test_a_table_that_takes_too_long_for_that_ends_the_pause(pair, monkeypatch):
    again = contents.differences_at_rest
    monkeypatch.setattr(contents, "differences_at_rest", lambda *given: again(*given[:-1], 0))
    at_the_last_moment(monkeypatch, pair.old, "UPDATE exact SET n = 2", "UPDATE inexact SET value = 2")
    assert "old takes the writes. The table public.inexact in shop has no key" in refusal(pair.promote)


def test_a_rewrite_past_the_freeze_voids_the_comparison(pair, monkeypatch):
    rewrite = "ALTER TABLE exact ALTER n TYPE int USING n {}"
    lifted = "SET SESSION AUTHORIZATION pgha_move", "SET session_replication_role = replica"
    at_the_last_moment(monkeypatch, pair.old, *lifted, rewrite.format("* 100"))
    assert "was changed since the comparison" in refusal(pair.promote)
    pair.by_hand(pair.old, rewrite.format("/ 100"))


def test_a_setting_of_the_server_that_changes_results_must_be_alike(pair):
    pair.new.sql("ALTER SYSTEM SET intervalstyle = iso_8601", "ALTER SYSTEM SET timezone = 'Asia/Tokyo'")
    try:
        said = refusal(pair.compare)
        assert "intervalstyle is 'postgres' on old and 'iso_8601' on new" in said and "timezone" not in said
    finally:
        pair.new.sql("ALTER SYSTEM SET intervalstyle = 'POSTGRES'")
    assert pair.compare()


def test_a_large_object_on_the_copy_is_a_difference(pair):
    pair.by_hand(pair.new, "SELECT lo_create(7)")
    try:
        assert "shop on new has large objects" in refusal(pair.compare)
    finally:
        pair.by_hand(pair.new, "SELECT lo_unlink(7)")


def test_a_view_that_takes_too_long_in_the_pause_is_given_up_by_name(pair):
    with pair.sides() as (source, copy):
        assert settings.of_role(source, "shop", 0)["timezone"] == "America/New_York"
        with copy.connect("shop") as holder:
            holder.run("BEGIN; LOCK public.sales")
            said = refusal(
                derived.refresh, source, copy, "shop", [*derived.versions(source, "shop")], print, deadline=1
            )
    assert "public.days in shop cannot be refreshed in the pause" in said


def test_a_materialized_view_has_its_owners_settings_and_a_refresh_after_the_comparison_is_repeated(monkeypatch):
    late = "UPDATE sales SET price = price + 1", "UPDATE of_citext SET value = 'x'", "REFRESH MATERIALIZED VIEW days"
    with following() as pair:
        pair.promote()
        assert pair.new.sql("TABLE days", database="shop") == "01.01.2020|01.01.2020|30|EUR"
        at_the_last_moment(monkeypatch, pair.new, *late)
        pair.promote(back=True)
        assert pair.old.sql("TABLE days", database="shop") == "01.01.2020|01.01.2020|32|EUR"

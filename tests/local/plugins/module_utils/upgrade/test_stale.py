# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookups after the real pg_upgrade, from the version in PGHA_TEST_OLD_POSTGRES or else from the same one.

Replacing the body of ``fold`` stands for a release that computes something else, so that one version is enough.
"""

import os
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade import link, stale, switch
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.places import Upgrade
from ansible_collections.pgha.cluster.tests.support.local.postgres import binaries, local_postgres

pytestmark = pytest.mark.icu
FOLD = "CREATE OR REPLACE FUNCTION fold(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN {}; END'"
SCHEMA = f"""
CREATE EXTENSION pg_trgm; CREATE EXTENSION ltree; CREATE EXTENSION unaccent; CREATE ROLE "Shop";
{FOLD.format("$1 /* unaccent */")};
CREATE TABLE "100%" (
    id int PRIMARY KEY, body text, path ltree, by_trigger tsvector,
    words tsvector GENERATED ALWAYS AS (to_tsvector('german', body)) STORED,
    folded text GENERATED ALWAYS AS (fold(body)) STORED);
ALTER TABLE "100%" OWNER TO "Shop";
INSERT INTO "100%" VALUES (1, U&'\\00C4RGER mit Mueller', 'a.b'), (2, U&'\\00E4rger mit M\\00FCller', 'A.c');
CREATE INDEX plain ON "100%" (body);
CREATE INDEX lowered ON "100%" (lower(body));
CREATE INDEX stored ON "100%" USING gin (words);
CREATE INDEX search ON "100%" USING gin (to_tsvector('german', body));
CREATE INDEX trigrams ON "100%" USING gin (body gin_trgm_ops);
CREATE INDEX tree ON "100%" USING gist (path);
CREATE INDEX folding ON "100%" (fold(body));
CREATE UNIQUE INDEX once ON "100%" (fold(body || id));
CREATE INDEX composed ON "100%" ((normalize(body)));
CREATE TABLE twins AS VALUES ('a'), ('A');
CREATE UNIQUE INDEX clash ON twins (fold(column1));
"""
LOOKUPS = (
    "to_tsvector('german', body) @@ to_tsquery('german', U&'\\00E4rger & Mueller')",
    "words @@ to_tsquery('german', U&'\\00E4rger & Mueller')",
    "body ILIKE U&'%\\00E4rger%'",
    "path ~ 'a@.*'",
    'fold(body) = ANY (ARRAY(SELECT upper(body) FROM "100%"))',
    "fold(body || id) IN (U&'\\00C4RGER MIT MUELLER1', U&'\\00C4RGER MIT M\\00DCLLER2')",
    "folded = fold(body)",
)
INVALID = "SELECT string_agg(indexrelid::regclass::text, ' ' ORDER BY indexrelid) FROM pg_index WHERE NOT indisvalid"


@pytest.fixture(scope="module")
def old():
    with local_postgres(programs=Path(os.environ.get("PGHA_TEST_OLD_POSTGRES", binaries()))) as server:
        server.sql("CREATE DATABASE shop TEMPLATE template0 LOCALE 'C' LOCALE_PROVIDER icu ICU_LOCALE 'de'")
        server.sql(SCHEMA, FOLD.format("upper($1) /* unaccent */"), database="shop")
        yield server


def test_each_release_has_its_own_list(old):
    def found(version):
        return {repair.name.rpartition(".")[2] for repair in stale.find(old.login, version)}

    assert found(17) == {"folded", "folding", "once", "composed", "clash"}
    assert found(18) - found(17) == {"words", "search", "trigrams", "tree"}
    blocking, concurrent, manual = stale.plan(old.login, 18)
    assert "public.once in shop" in blocking and "public.search in shop" in concurrent and "by_trigger" in manual
    old.sql("UPDATE pg_database SET datcollversion = '0' WHERE datname = 'shop'")
    try:
        assert {"plain", "lowered"} <= found(17) and "stored" not in found(17)
    finally:
        old.sql("ALTER DATABASE shop REFRESH COLLATION VERSION")


def test_no_lookup_misses_a_row_at_any_time(old):
    new = replace(old, name="new", bin=binaries())
    config = old.directory / "config"
    old.must("/bin/mkdir", "-p", config / "conf.d")
    (config / "postgresql.conf").touch()
    (config / "conf.d/own.conf").write_text("fsync = off")
    upgrade = Upgrade(
        *(
            replace(server.instance, version=pgdata.major_version(server.bin), config_directory=str(config))
            for server in (old, new)
        )
    )
    table = old.data / old.sql("""SELECT pg_relation_filepath('"100%"')""", database="shop")
    old.stop()
    for_a_rollback = table.read_bytes()
    as_owner(link._initdb, upgrade)
    as_owner(link.link, upgrade, "")
    assert table.read_bytes() == for_a_rollback
    as_owner(switch.switch_data, upgrade)

    def must_find_both_rows():
        # With count(*), PostgreSQL could read all of another index instead.
        queries = (f'SELECT count(ctid) FROM "100%" WHERE {lookup}' for lookup in LOOKUPS)
        found = new.sql("SET enable_seqscan = off", *queries, database="shop").split()
        # Before 18, text search and pg_trgm fold case by LC_CTYPE.
        assert set(found if new.version >= 18 else found[3:]) == {"2"}, " ".join(found)

    (failure,) = as_owner(stale.before_clients, upgrade, ["pgha_n2"])
    assert "public.clash is NOT REBUILT" in failure and "is duplicated" in failure
    new.start()
    assert new.sql("SELECT slot_name FROM pg_replication_slots") == "pgha_n2"
    must_find_both_rows()
    assert "folding" in new.sql(INVALID, database="shop")
    assert as_owner(stale.beside_clients, upgrade, new.login)[0] == failure
    must_find_both_rows()
    assert new.sql(INVALID, database="shop") == "clash" and not upgrade.repairs.exists()

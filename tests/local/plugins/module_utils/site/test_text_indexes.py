# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""Copies of a source that sorts text differently, or does not say how. Indexes are built under C, and relabelled."""

import functools
import subprocess
import tempfile
from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.model.site import DISASTER, KEEP_THIS_SITE
from ansible_collections.pgha.cluster.plugins.module_utils.site import calls, collations, index_order, text_indexes
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import POSTGRESQL, REPOSITORY
from ansible_collections.pgha.cluster.tests.support.local import busy_postgres
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.local.sites import local_sites
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

WORDS = """
CREATE TABLE words AS SELECT n, nullif(mod(n, 3), 0) AS kind, encode(sha224(int4send(n)), 'base64') AS word
FROM generate_series(1, 2000) AS n
"""
INDEX = "CREATE INDEX by_word ON words (word)"
RELABEL = "UPDATE pg_database SET datcollate = 'en_US.utf8', datcollversion = NULL WHERE datname = current_database()"
FOUND = "SET enable_seqscan = off; SELECT count((SELECT 1 FROM words WHERE word = w.word)) FROM words AS w"
ACCEPTED = [*DISASTER, "collation_mismatch"]


@pytest.fixture(scope="module", autouse=True)
def locales():
    """Provide en_US.utf8, and in ``musl`` one of that name with byte order."""
    with tempfile.TemporaryDirectory(prefix="pgha-", dir="/tmp") as name, pytest.MonkeyPatch.context() as patch:
        if not Path("/usr/share/i18n/locales/en_US").exists():
            pytest.skip("NOT RUN: needs the package locales (tools/prerequisites)")
        Path(name).chmod(0o755)
        subprocess.run(["localedef", "-i", "en_US", "-f", "UTF-8", f"{name}/en_US.utf8"], check=True)
        Path(name, "musl").mkdir()
        Path(name, "musl/en_US.utf8").symlink_to("/usr/lib/locale/C.utf8")
        patch.setenv("LOCPATH", name)
        patch.setattr(LocalPostgres, "spawn", functools.partialmethod(LocalPostgres.spawn, LOCPATH=name))
        yield name


@pytest.fixture
def sites():
    with local_sites(kind=POSTGRESQL, catalog_user="") as (a, b), b.service():
        yield a, b


def deploy(site, *accept):
    with mock.patch.object(calls, "load", lambda: site.config):
        while not (result := calls.follow(accept=accept, token="test", check_mode=False)).get("finished", True):
            pass
    assert not result.get("changed")
    return "\n".join(result.get("warnings", []))


def stop(a, b):
    a.server.stop()
    wait_until(lambda: not b.standby.local().streaming, 30, "the stream has ended")


def test_a_copy_with_a_misordered_index_is_promoted_only_if_that_is_accepted(sites):
    a, b = sites
    a.server.sql(WORDS, INDEX, RELABEL)
    for attempt in (b.copy, lambda: deploy(b)):
        with pytest.raises(PghaError, match=r"public\.by_word is out of order"):
            attempt()
    stop(a, b)
    with pytest.raises(PghaError, match="cannot be trusted"):
        b.promotion().run(DISASTER)
    assert "REINDEX INDEX public.by_word" in "".join(b.promotion().run(ACCEPTED))
    assert int(b.server.sql(FOUND)) < 2000
    assert b.server.sql("REINDEX INDEX public.by_word", FOUND) == "2000"


@pytest.mark.slow
def test_entries_that_were_misplaced_after_the_scan_are_found_after_the_promotion(sites):
    a, b = sites
    a.server.sql(f"{WORDS} WITH NO DATA", INDEX, RELABEL)
    assert "were in order" in "".join(b.copy()["warnings"])
    a.server.sql(RELABEL.replace("en_US.utf8", "C"))
    a.server.sql(f"INSERT INTO words {WORDS.partition(' AS ')[2]}", RELABEL, "INSERT INTO t VALUES (1)")
    b.must_have(1)
    assert int(b.server.sql(FOUND)) < 2000
    stop(a, b)
    lines = b.promotion().run(DISASTER)
    assert b.server.sql(FOUND) == "2000", lines
    assert "In the database postgres, the indexes that use en_US.utf8 are rebuilt." in lines


@pytest.mark.slow_variants
@pytest.mark.parametrize("running", [True, False])
def test_keeping_this_site_does_not_skip_the_check(running):
    with local_sites(kind=POSTGRESQL, catalog_user="") as (a, b):
        with b.service():
            b.copy()
            a.server.sql(WORDS, INDEX, RELABEL, "INSERT INTO t VALUES (1)")
            b.must_have(1)
            stop(a, b)
        if not running:
            b.standby.stop()
        with pytest.raises(PghaError, match="cannot be trusted"):
            b.promotion().run([KEEP_THIS_SITE, *DISASTER])
        assert "REINDEX" in "".join(b.promotion().run([KEEP_THIS_SITE, *ACCEPTED]))


@pytest.mark.slow
def test_a_scan_counts_only_for_its_data_and_for_what_it_can_check(sites):
    a, b = sites
    a.server.sql(RELABEL)
    a.server.sql(WORDS, INDEX)
    assert "were in order" in "".join(b.copy()["warnings"])
    assert "a promotion rebuilds them" in "".join(text_indexes.before_promotion(b.config, []))
    record = b.config.file(text_indexes.RECORD)
    system = a.server.sql("SELECT system_identifier FROM pg_control_system()")
    version = a.server.sql("SELECT pg_database_collation_actual_version(5)")
    for text in ("{", "[]", record.read_text().replace(system, "1"), record.read_text().replace(version, "2.17")):
        record.write_text(text)
        with pytest.raises(PghaError, match="no deploy has found"):
            text_indexes.before_promotion(b.config, [])
    assert "were in order" in deploy(b)
    a.server.sql("CREATE TABLE ranged (word text) PARTITION BY RANGE (word)", "INSERT INTO t VALUES (1)")
    b.must_have(1)
    with pytest.raises(PghaError, match=r"public\.ranged cannot be checked"):
        text_indexes.before_promotion(b.config, [])
    deploy(b, "collation_mismatch")
    assert "reload the partitions of public.ranged" in "".join(text_indexes.before_promotion(b.config, []))


@pytest.mark.slow
def test_a_copy_that_is_older_than_the_check_takes_a_deploy_but_no_promotion(sites):
    a, b = sites
    b.copy()
    b.config.file("collations.json").unlink(missing_ok=True)
    a.server.sql(WORDS, INDEX, RELABEL, "INSERT INTO t VALUES (1)")
    b.must_have(1)
    stop(a, b)
    for _before_and_after_a_deploy in range(2):
        with (
            pytest.raises(PghaError, match=r"REINDEX INDEX public\.by_word"),
            mock.patch.object(calls, "load", lambda: b.config),
        ):
            calls.assess(DISASTER)
        assert "by_word is out of order" in deploy(b)


def test_a_source_that_sorts_differently_is_refused_whatever_version_it_records(sites, locales):
    a, b = sites
    a.server.must("pg_ctl", "restart", "-D", a.server.data, "-l", "log", LOCPATH=f"{locales}/musl")
    a.server.sql("CREATE DATABASE app TEMPLATE template0 LOCALE 'en_US.utf8'", r"\c app", WORDS, INDEX)
    with pytest.raises(PghaError, match="sorts differently there"):
        b.copy()
    assert not b.server.data.exists()
    b.copy(accept_collations=True)
    stop(a, b)
    assert "REINDEX INDEX public.by_word" in "".join(b.promotion().run(DISASTER))


@pytest.mark.slow
@pytest.mark.icu
def test_databases_that_the_role_cannot_read_and_icu(sites):
    a, b = sites
    a.server.sql(
        "CREATE DATABASE shut", r"\c shut", RELABEL, r"\c postgres", "ALTER DATABASE shut ALLOW_CONNECTIONS off"
    )
    a.server.sql("CREATE DATABASE private", "REVOKE CONNECT ON DATABASE private FROM PUBLIC")
    column = "colllocale" if a.server.version >= 17 else "colliculocale"
    a.server.sql(
        r"\c private",
        WORDS,
        "CREATE COLLATION own (provider = icu, locale = 'en-u-kn')",
        "CREATE INDEX by_number ON words ((n::text) COLLATE own)",
        f"UPDATE pg_collation SET {column} = 'en', collversion = NULL WHERE collname = 'own'",
    )
    with pytest.raises(PghaError, match=r"private, .* icu .*by_number is out of order.*\n.*shut, .*cannot be read"):
        b.copy()


@pytest.mark.slow
def test_a_copy_from_a_repository():
    with local_sites(kind=REPOSITORY, name="main", hosts=[], catalog_user="") as (a, b):
        a.server.sql(WORDS, INDEX, RELABEL)
        options = busy_postgres.archive_to_repository(a.server)
        a.server.must("/usr/bin/pgbackrest", f"--config={options}", "--stanza=main", "--start-fast", "backup")
        reader = options.with_name("reader.conf")
        reader.write_text(options.read_text().replace(str(a.server.data), str(b.server.data)))
        b.config = replace(b.config, peer=replace(b.config.peer, pgbackrest_config=str(reader)))
        with b.service(), pytest.raises(PghaError, match="by_word is out of order"):
            b.copy()


SCANNED = [
    "(word)",
    "(kind DESC, word DESC NULLS LAST) INCLUDE (n)",
    "(kind NULLS FIRST, (word::varchar(30)))",
    "((word::char(50)))",
    "((word || '%s'))",
    "((word > 'a'))",
    "((ARRAY[word]))",
    "(document)",
    "(kind, word) WHERE n > 5 AND word <> 'x'",
]
NAMED = ["USING gin ((ARRAY[word]))", "USING brin (word)", "USING gist (word)", "(n) WHERE word < 'a'", "(own(word))"]
INDEPENDENT = ["(n) WHERE word = 'a'", "(word text_pattern_ops)", '(word COLLATE "C")', "USING hash (word)"]
INDEPENDENT += ["USING gin (document)", "USING gin (word gin_trgm_ops)", "USING spgist (word)"]


def test_each_kind_of_index(tmp_path):
    with local_postgres() as server:
        server.sql(
            "CREATE EXTENSION btree_gist; CREATE EXTENSION pg_trgm",
            "CREATE FUNCTION own(text) RETURNS text IMMUTABLE RETURN $1",
            f"{WORDS}; ALTER TABLE words ADD document jsonb; UPDATE words SET document = to_jsonb(word)",
            "CREATE TABLE listed (word text PRIMARY KEY) PARTITION BY LIST (word)",
            "CREATE UNLOGGED TABLE unlogged (word text PRIMARY KEY)",
            *(f"CREATE INDEX i{n} ON words {kind}" for n, kind in enumerate(SCANNED + NAMED + INDEPENDENT)),
        )
        kinds = {f"public.i{n}": kind for n, kind in enumerate(SCANNED + NAMED + INDEPENDENT)}
        found = {kinds[index.name]: index for index in collations.uses(server.login)[0].dependents}
        scannable = {kind: index.scannable for kind, index in found.items()}
        assert scannable == dict.fromkeys(SCANNED, True) | dict.fromkeys(NAMED, False)
        for statement, ordered in (("SELECT", True), (RELABEL, False), ("REINDEX TABLE words", True)):
            server.sql(statement)
            seen = {kind: index_order.in_order(server.login, found[kind].oid, tmp_path, print) for kind in SCANNED}
            assert seen == dict.fromkeys(SCANNED, ordered)


@pytest.mark.icu
def test_a_collation_inside_a_range_or_a_row_is_in_use():
    columns = ("spans", "spans_multirange", "pairs", "nested[]")
    with local_postgres() as server:
        server.sql(
            "CREATE COLLATION own (provider = icu, locale = 'de')",
            "CREATE TYPE spans AS RANGE (subtype = text, collation = own)",
            "CREATE TYPE pairs AS (n int, word text COLLATE own); CREATE DOMAIN nested AS pairs",
            *(f"CREATE TABLE t{n} (value {kind} PRIMARY KEY, id int UNIQUE)" for n, kind in enumerate(columns)),
            "CREATE INDEX by_gist ON t0 USING gist (value)",
        )
        own = [
            index.name for use in collations.uses(server.login) if "icu" in use.collation for index in use.dependents
        ]
        assert sorted(own) == ["public.by_gist", *(f"public.t{n}_pkey" for n in range(len(columns)))]


@pytest.mark.slow
@pytest.mark.parametrize("full", [False, True])
def test_a_scan_that_replay_cancels_is_repeated_with_replay_paused(monkeypatch, tmp_path, full):
    monkeypatch.setattr(index_order, "STEP_ENTRIES", 900)
    monkeypatch.setattr(index_order, "spare_bytes", lambda _path: -full)
    with local_postgres("max_standby_streaming_delay = 0") as primary:
        oid = int(primary.sql(WORDS, INDEX, "SELECT 'by_word'::regclass::oid"))
        standby, steps = primary.standby(), []

        def conflict(entries):
            steps.append(entries)
            if entries:
                lsn = primary.sql("LOCK words; UPDATE words SET n = 0 WHERE n < 9", "SELECT pg_current_wal_flush_lsn()")
                arrived = f"SELECT pg_is_wal_replay_paused() OR pg_last_wal_replay_lsn() >= '{lsn}'"
                wait_until(lambda: standby.sql(arrived) == "t", 30, "the lock is replayed")

        ordered = index_order.in_order(standby.login, oid, tmp_path, conflict)
        assert isinstance(ordered, Unknown) if full else (ordered, steps) == (True, [0, 900, 0, 900, 1800])
        assert standby.sql("SELECT pg_is_wal_replay_paused()") == "f"

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=used-before-assignment  # it misses a tuple that an earlier item of the same `with` has bound
"""What is read from a real source, and what is said of what cannot be read."""

from pathlib import Path

import psycopg
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import POSTGRESQL
from ansible_collections.pgha.cluster.tests.support.local.sites import local_sites

ORIGINS = """
SELECT pg_replication_origin_create('o' || n) FROM generate_series(1, 11) AS n;
SELECT pg_replication_origin_advance(roname, '0/1') FROM pg_replication_origin
"""


@pytest.fixture
def sites():
    with local_sites(kind=POSTGRESQL, catalog_user="") as (a, b), b.service():
        yield a, b


def test_settings_that_change_results_are_inherited_and_the_others_listed(sites):
    a, b = sites
    kept = {"DateStyle": "German, DMY", "search_path": "caf\xe9, public", "TimeZone": "Asia/Tokyo"}
    kept |= {"default_transaction_isolation": "serializable", "bytea_output": "escape", "client_encoding": "LATIN1"}
    a.server.stop()
    a.server.start(
        *(f"{name} = '{value}'" for name, value in kept.items()), "work_mem = 9MB", "statement_timeout = 9000"
    )
    a.server.must("pg_ctl", "restart", "-D", a.server.data, "-l", "log", "-o", "-c random_page_cost=1.5")
    Path(b.config.instance.config_directory, "conf.d/60.conf").write_text("work_mem = 9MB\n")
    said = "\n".join(b.copy()["warnings"])
    assert "random_page_cost = 1.5" in said and "statement_timeout = 9000" in said
    assert not [name for name in (*kept, "work_mem") if name in said]
    with psycopg.connect(
        **b.config.instance.login(), dbname="postgres", autocommit=True, client_encoding="UTF8"
    ) as session:
        del kept["client_encoding"]
        assert {name: session.execute(f"SHOW {name}").fetchone()[0] for name in kept} == kept


def test_what_cannot_be_read_is_named(sites):
    a, b = sites
    a.server.sql("ALTER ROLE replicator SET timezone = 'Asia/Tokyo'", "CREATE DATABASE shut ALLOW_CONNECTIONS false")
    a.server.sql("CREATE DATABASE private", "REVOKE CONNECT ON DATABASE private FROM PUBLIC")
    a.server.sql("CREATE DATABASE half", "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'half'")
    said = "\n".join(b.copy()["warnings"])
    for text in ("its role: TimeZone.", "no connections: shut.", "databases private.", "not in pg_read_all_settings"):
        assert text in said


def test_a_database_that_cannot_be_read_on_the_copy_either_is_refused(sites):
    a, b = sites
    oid = a.server.sql("CREATE DATABASE broken", "SELECT oid FROM pg_database WHERE datname = 'broken'")
    (a.server.data / "base" / oid / "PG_VERSION").unlink()
    with pytest.raises(PghaError, match="the database broken cannot be read on the copy"):
        b.copy()


def test_more_origins_than_this_node_can_track_are_refused(sites):
    a, b = sites
    limit = "max_active_replication_origins" if a.server.version >= 18 else "max_replication_slots"
    a.server.stop()
    a.server.start(f"{limit} = 20")
    a.server.sql(ORIGINS)
    with pytest.raises(PghaError, match=f"11 replication origins, and a standby with {limit} = 10 crashes"):
        b.copy()
    assert not b.server.data.exists()
    Path(b.config.instance.config_directory, "conf.d/60.conf").write_text(f"{limit} = 11\n")
    assert "more than 11 replication origins" in "".join(b.copy()["warnings"])


def test_wal_segments_that_this_node_cannot_start_with_are_refused(sites):
    a, b = sites
    a.server.stop()
    a.server.must("pg_resetwal", "--wal-segsize=64", a.server.data)
    a.server.start("min_wal_size = 128MB")
    with pytest.raises(PghaError, match="raise min_wal_size to 128MB"):
        b.copy()

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application's untidy database, what its queries return, and the head office's server that it depends on."""

import contextlib
import secrets
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ..local.postgres import LocalPostgres, local_postgres
from ..servers.lab import wait_until
from .load import SCRIPTS

Sql = Callable[[str], str]
"""Runs statements as a superuser in the database, and returns their output."""

LEGACY = "legacy"
PACKAGE = "postgresql-15-cron"
SETTINGS = {
    "shared_preload_libraries": "pg_stat_statements,pg_cron",
    "cron.database_name": LEGACY,
    "cron.use_background_workers": "on",
    "wal_level": "logical",
}
QUERIES = {
    "users": 'SELECT * FROM "user"',
    "a user, in any case": """SELECT id FROM "user" WHERE "name" = 'USER 7'""",
    "a trigram search": """SELECT id FROM "user" WHERE "group" LIKE '%üri%'""",
    "orders": 'SELECT * FROM "order"',
    "open orders": 'SELECT * FROM "Open orders"',
    "order states": 'SELECT enum_range(NULL::"check")',
    "days": "SELECT * FROM daily",
    "entries": "SELECT tableoid::regclass, * FROM entries",
    "entries of 2017": "SELECT * FROM entries_2017",
    "tags": "SELECT * FROM tags",
    "one tenant's notes": "SELECT * FROM notes",
    "vouchers": "SELECT * FROM vouchers",
    "sequences": "SELECT (SELECT last_value FROM user_id_seq) >= 40, (SELECT last_value FROM order_id_seq) >= 300",
    "grants": """SELECT has_table_privilege('Auditors', '"Open orders"', 'SELECT')""",
    "the publication": "SELECT tablename FROM pg_publication_tables WHERE pubname = 'reporting'",
    "the event trigger": "SELECT evtenabled FROM pg_event_trigger WHERE evtname = 'log_ddl'",
    "the zone": "SELECT current_setting('timezone')",
}
"""What its owner asks."""
JOBS = "SELECT jobname, schedule, command FROM cron.job"
FOREIGN_ROWS = "SELECT count(*) FROM branches"
SUBSCRIBED_ROWS = "SELECT count(*), sum(id) FROM rates"


def answers(sql: Sql) -> dict[str, str]:
    """Return the rows of each of the QUERIES, with their columns in order."""
    rows = "".join(
        f"SELECT coalesce(string_agg(q::text, ' ' ORDER BY q::text COLLATE \"C\"), 'no rows') FROM ({query}) AS q;"
        for query in QUERIES.values()
    )
    found = sql(f"SET ROLE shop; SET app.tenant = north; SET enable_seqscan = off; SET jit = off; {rows}")
    return dict(zip(QUERIES, found.splitlines(), strict=True))


@dataclass
class HeadOffice:
    """A server outside the cluster. It publishes the table ``rates``, and has the foreign table's rows."""

    server: LocalPostgres
    host: str
    password: str
    subscribed: bool = False

    def create_legacy(self, sql: Sql) -> None:
        """Fill the empty database. Its server has the SETTINGS and the role shop."""
        sql((SCRIPTS / "legacy.sql").read_text(encoding="utf-8"))
        sql(f"""CREATE EXTENSION postgres_fdw;
            CREATE SERVER office FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '{self.host}', dbname 'postgres');
            CREATE USER MAPPING FOR PUBLIC SERVER office OPTIONS (user 'office', password '{self.password}');
            CREATE FOREIGN TABLE branches (id int) SERVER office;""")
        self.subscribe(sql)

    def subscribe(self, sql: Sql) -> None:
        """Create the subscription with its default options, and wait for its rows."""
        source = f"host={self.host} dbname=postgres user=office password={self.password}"
        sql(f"CREATE SUBSCRIPTION rates CONNECTION '{source}' PUBLICATION rates")
        self.subscribed = True
        self.must_deliver(sql)

    def unsubscribe(self, sql: Sql) -> None:
        """Drop the subscription and its rows."""
        sql("DROP SUBSCRIPTION rates")
        sql("TRUNCATE rates")
        self.subscribed = False

    def resynchronise(self, sql: Sql) -> None:
        """Copy the subscribed table again, as the guide says."""
        self.unsubscribe(sql)
        self.subscribe(sql)

    def must_deliver(self, sql: Sql) -> None:
        """Publish ten rows, and wait until the subscriber has every row that was ever published."""
        published = self.server.sql("INSERT INTO rates SELECT FROM generate_series(1, 10)", SUBSCRIBED_ROWS)
        wait_until(lambda: sql(SUBSCRIBED_ROWS) == published, 120, f"the subscriber has the rates {published}")


@contextlib.contextmanager
def head_office(address: str = "") -> Iterator[HeadOffice]:
    """Run it on this address of the machine, or else on its socket alone."""
    with local_postgres("wal_level = logical", "wal_sender_timeout = 15s", f"listen_addresses = '{address}'") as server:
        password = secrets.token_hex(8)
        with (server.data / "pg_hba.conf").open("a") as rules:
            rules.write("host all office all scram-sha-256\n")
        server.sql(
            f"CREATE ROLE office LOGIN REPLICATION PASSWORD '{password}' IN ROLE pg_read_all_data, pg_write_all_data",
            "CREATE TABLE rates (id serial PRIMARY KEY); CREATE PUBLICATION rates FOR TABLE rates",
            "CREATE TABLE branches AS SELECT generate_series(1, 3) AS id",
            "SELECT pg_reload_conf()",
        )
        yield HeadOffice(server, address or str(server.directory), password)

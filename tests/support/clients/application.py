# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A realistic application on a cluster: 0.3 GB of data, a load that never pauses, and the check that ends its use."""

import contextlib
import functools
import os
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Login
from ansible_collections.pgha.cluster.plugins.module_utils.drill.observer import TABLE as OBSERVED
from ansible_collections.pgha.cluster.plugins.module_utils.drill.writer import TABLE as WRITTEN

from ..failures.fault_run import FaultLog, FaultRun
from ..servers.cluster import NEWEST_PSQL, Cluster
from ..servers.drbd import disk_state
from ..servers.lab import Server, patient, wait_until
from . import legacy, load
from .client import SHOP

SCALE = 15
LONG_SECONDS = 900
BUSY_BYTES = 32 << 20
"""The WAL that the load must have written just before a fault: more than a segment, so that none is quiet."""
LSN = "SELECT pg_current_wal_lsn() - '0/0'"
CONTENTS = r"""
SELECT format($$SELECT %L, count(*), sum(hashtextextended(t::text, 0)) FROM ONLY %I AS t$$, relname, relname)
FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relpersistence = 'p'
ORDER BY relname \gexec
"""
INVARIANTS = {
    "pgbench's balances agree": """
        SELECT sum(delta) = ALL (SELECT sum(abalance) FROM pgbench_accounts UNION SELECT sum(tbalance) FROM
        pgbench_tellers UNION SELECT sum(bbalance) FROM pgbench_branches) FROM pgbench_history""",
    "the sequences are ahead of their columns": """
        SELECT (SELECT last_value FROM orders_id_seq) >= (SELECT max(id) FROM orders)
        AND (SELECT last_value FROM revisions) >= (SELECT max(revision) FROM documents)""",
    # pg_amcheck skips GIN indexes.
    "the GIN index finds every order": """
        SET enable_seqscan = off;
        SELECT (SELECT count(*) FROM generate_series(0, 999) AS n,
            LATERAL (SELECT FROM orders WHERE details @> jsonb_build_object('article', n) OFFSET 0) AS found)
        = (SELECT count(*) FROM orders)""",
    "the preloaded extension works": "SELECT count(*) > 0 FROM pg_stat_statements",
}


class Application:
    """The application on one cluster.

    :ivar faults: the measurements of its steps.
    :ivar hosts: where its clients look for the primary, if not only in its cluster.
    :ivar office: the server that its untidy database depends on; None if it has no such database.
    :ivar answers: what the queries of that database must return.
    """

    def __init__(self, cluster: Cluster, office: legacy.HeadOffice | None = None) -> None:
        self.office, self.answers = office, {}
        self.cluster, self.hosts = cluster, ""
        self.faults = FaultLog(cluster.work / "faults.json")
        self._load = contextlib.ExitStack()
        self._further: list[str] = []

    @property
    def tablespace(self) -> str:
        """The directory of its tablespace. With a single disk that moves, it is on that disk."""
        return (
            "/var/lib/postgresql/documents" if self.cluster.stack.reads_on_standbys else "/var/lib/postgresql/15/docs"
        )

    @property
    def variables(self) -> dict[str, Any]:
        """What it needs in the inventory."""
        variables = {
            "pgha_users": [{"name": SHOP, "password": "{{ vault_shop_password }}"}],
            "pgha_databases": [{"name": SHOP, "owner": SHOP}],
            "pgha_postgresql_settings": {"shared_preload_libraries": "pg_stat_statements"},
            "postgresql_tablespace_directories": [self.tablespace] if self.cluster.stack.reads_on_standbys else [],
        }
        if self.office:
            variables["pgha_databases"].append({"name": legacy.LEGACY, "owner": SHOP})
            variables["pgha_postgresql_settings"] |= legacy.SETTINGS
            variables["pgha_packages"] = [legacy.PACKAGE]
        return variables

    def login(self, port: int) -> Login:
        """Return its login on a port."""
        return Login(SHOP, SHOP, self.cluster.password, port)

    def _environment(self) -> dict[str, str]:
        """Return libpq's variables for a connection to the primary."""
        cluster = self.cluster
        return {
            **os.environ,
            "PGHOST": self.hosts or cluster.write or ",".join(server.address for server in cluster.servers()),
            "PGPORT": str(cluster.port),
            "PGTARGETSESSIONATTRS": "read-write",
            "PGCONNECT_TIMEOUT": "2",
            "PGDATABASE": SHOP,
            "PGUSER": SHOP,
            "PGPASSWORD": cluster.password,
        }

    def _client(self, *argv: str) -> str:
        environment = {**self._environment(), "PGCONNECT_TIMEOUT": "30"}
        done = subprocess.run(
            argv, env=environment, capture_output=True, text=True, timeout=patient(LONG_SECONDS), check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def pgbench(self, *options: str) -> str:
        """Run pgbench on the primary, and return its report."""
        return self._client("pgbench", *options)

    def ask(self, statement: str, server: Server | None = None) -> str:
        """Run SQL in its database as postgres, by default on the primary."""
        return self.cluster.must_sql(server or self.cluster.primary(), statement, SHOP, timeout=LONG_SECONDS)

    def ask_legacy(self, statement: str, server: Server | None = None) -> str:
        """Run SQL in its untidy database as postgres, by default on the primary."""
        return self.cluster.must_sql(server or self.cluster.primary(), statement, legacy.LEGACY, timeout=LONG_SECONDS)

    def must_answer_as_before(self, cluster: Cluster | None = None) -> None:
        """Compare what the untidy database returns on each node, by default of its own cluster."""
        cluster = cluster or self.cluster
        for server in cluster.servers():
            found = legacy.answers(lambda sql, s=server: cluster.must_sql(s, sql, legacy.LEGACY, timeout=LONG_SECONDS))
            assert found == self.answers, server.name

    def start(self) -> None:
        """Create its data on the deployed cluster, and start its load."""
        for server in self._holders():
            server.must(f"install -d -o postgres -g postgres -m 700 {self.tablespace}")
        self.ask(
            f"CREATE TABLESPACE documents OWNER {SHOP} LOCATION '{self.tablespace}';"
            "CREATE EXTENSION pg_stat_statements; CREATE EXTENSION amcheck;"
            f"SET ROLE {SHOP}; {WRITTEN}; {OBSERVED};"
        )
        self._client("pgbench", "--initialize", "--init-steps=dtGvp", f"--scale={SCALE}")
        self._client("psql", "-Xq", "--set=ON_ERROR_STOP=1", f"--file={load.SCRIPTS / 'schema.sql'}")
        if self.office:
            ask = functools.partial(self.ask_legacy, server=self.cluster.primary())
            self.office.create_legacy(ask)
            self.answers = legacy.answers(ask)
        self.resume()

    def resume(self) -> None:
        """Start its load."""
        self._load.enter_context(load.running(self._environment(), self.cluster.work / "load.log"))
        for database in self._further:
            environment = {**self._environment(), "PGDATABASE": database}
            self._load.enter_context(load.running(environment, self.cluster.work / "load.log", ("--rate=5",)))

    def also_load(self, database: str) -> None:
        """Run a light pgbench in a further database."""
        self._client("pgbench", "--initialize", "--init-steps=dtGvp", "--scale=5", database)
        self._further.append(database)
        self.stop()
        self.resume()

    def stop(self) -> None:
        """Stop its load."""
        self._load.close()

    def wait_busy(self) -> None:
        """Wait until the load has written more WAL than two segments hold."""
        primary = self.cluster.primary()
        target = int(self.ask(LSN, primary)) + BUSY_BYTES
        wait_until(lambda: int(self.ask(LSN, primary)) >= target, 120, "the load writes WAL; see load.log")

    @contextlib.contextmanager
    def step(self, name: str, **clients: object) -> Iterator[FaultRun]:
        """Provide a busy cluster for a fault or an operation, with the commit ledger and the observers.

        Afterwards the cluster must become redundant by itself, and every safety guarantee must have held.
        """
        with contextlib.ExitStack() as stack:
            run = stack.enter_context(self.faults.run(self.cluster, name, **clients))
            self.wait_busy()
            run.mark_fault()
            yield run

    def must_have_status_ok(self) -> None:
        """Fail unless the status playbook reports a healthy and redundant cluster."""
        status = self.cluster.status()
        assert (status["state"], status["redundant"]) == ("ok", True), (status["findings"], status["next"])

    def _holders(self) -> list[Server]:
        """Return the nodes on which PostgreSQL runs."""
        return self.cluster.servers() if self.cluster.stack.reads_on_standbys else [self.cluster.primary()]

    def _examine(self, server: Server) -> str:
        """Check a node's data, and return a digest of each table."""
        amcheck = f"$(dirname $(realpath {NEWEST_PSQL}))/pg_amcheck --port={self.cluster.port}"
        found = server.ssh(f"cd / && runuser -u postgres -- {amcheck} --heapallindexed {SHOP}", timeout=LONG_SECONDS)
        assert (found.rc, found.stdout) == (0, ""), f"pg_amcheck on {server.name}: {found.stdout}{found.stderr}"
        for name, query in INVARIANTS.items():
            assert self.ask(query, server) == "t", f"not true on {server.name}: {name}"
        return self.ask(CONTENTS, server)

    def must_be_intact(self) -> None:
        """End its use: the status is OK under load, no commit is lost, and the data is sound and equal on all nodes."""
        self.cluster.recover()
        self.wait_busy()
        self.must_have_status_ok()
        self.stop()
        self.faults.must_have_kept(self.cluster.written())
        sessions = f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = '{SHOP}'"
        wait_until(lambda: self.ask(sessions) == "0", 60, "the load's sessions have ended")
        servers, primary = self._holders(), self.cluster.primary()
        self.cluster.wait_replayed(primary, *(one for one in servers if one.name != primary.name))
        with ThreadPoolExecutor() as pool:
            first, *others = pool.map(self._examine, servers)
        assert f"pgbench_accounts|{SCALE * 100_000}|" in first, first
        for server, contents in zip(servers[1:], others, strict=True):
            assert contents == first, f"{servers[0].name} has\n{first}\nbut {server.name} has\n{contents}"
        if self.office:
            self.must_answer_as_before()
            assert self.ask_legacy(legacy.FOREIGN_ROWS, primary) == "3"
            assert "REFRESH MATERIALIZED VIEW" in self.ask_legacy(legacy.JOBS, primary)
            if self.office.subscribed:
                self.office.must_deliver(functools.partial(self.ask_legacy, server=primary))

    def wal_rate(self, seconds: float = 10) -> float:
        """Return the MB of WAL that the primary writes per second, measured for this long."""
        primary, began = self.cluster.primary(), time.monotonic()
        before, *_slept, after = self.ask(f"{LSN}; SELECT pg_sleep({seconds}); {LSN};", primary).split()
        return (int(after) - int(before)) / (time.monotonic() - began) / (1 << 20)


@contextlib.contextmanager
def application_on(cluster: Cluster, *, untidy: bool = False) -> Iterator[Application]:
    """Provide the application, not yet started, and stop its load afterwards.

    :param untidy: it also has the database of ``legacy.sql``.
    """
    with legacy.head_office(f"{cluster.prefix}.0.1") if untidy else contextlib.nullcontext() as office:
        application = Application(cluster, office)
        try:
            yield application
        finally:
            application.stop()


def create_ledgers(cluster: Cluster) -> None:
    """Create only what the writer and the observers need, for tests without the application."""
    primary, directories = cluster.primary(), cluster.settings.get("postgresql_tablespace_directories")
    statements = [
        f"SELECT 'CREATE ROLE {SHOP} LOGIN' WHERE to_regrole('{SHOP}') IS NULL \\gexec",
        f"ALTER ROLE {SHOP} PASSWORD '{cluster.password}';",
        f"CREATE TABLESPACE far LOCATION '{directories[0]}';" if directories else "",
        f"SELECT 'CREATE DATABASE {SHOP} OWNER {SHOP}{' TABLESPACE far' if directories else ''}'"
        f" WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{SHOP}') \\gexec",
        f"\\connect {SHOP}",
        f"SET ROLE {SHOP}; {WRITTEN}; {OBSERVED};",
    ]
    cluster.must_sql(primary, "\n".join(statements))
    if cluster.stack.reads_on_standbys:
        cluster.wait_replayed(primary, *(server for server in cluster.servers() if server.name != primary.name))


def must_deploy_and_start(application: Application) -> None:
    """Deploy the cluster with what the application needs, require the status OK, and start the application."""
    application.cluster.declare("application", application.variables)
    application.cluster.playbooks.must("deploy")
    if application.cluster.stack.name == "drbd":
        # The deploy does not wait for it, because a large disk takes hours.
        primary = application.cluster.primary()
        wait_until(lambda: disk_state(primary) == "UpToDate/UpToDate", 600, "the initial sync has ended")
    application.must_have_status_ok()
    application.start()

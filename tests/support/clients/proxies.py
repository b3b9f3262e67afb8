# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that use the proxies, and the same beside them without one."""

import collections
import contextlib
import os
import subprocess
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import psycopg2
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome

from ..servers.cluster import Cluster
from ..servers.lab import Server, patient, wait_until
from .client import SHOP
from .traffic import Endpoints, Traffic

PORTS = {"haproxy": 5000, "pgbouncer": 6432, "pgpool": 9999}
READ_PORT = 5001
DIRECT = "direct"
NODE = "SELECT inet_server_addr()"


def vip(cluster: Cluster) -> str:
    """Return the proxies' VIP."""
    return f"{cluster.prefix}.0.120"


def active(cluster: Cluster, names: tuple[str, ...] = ("proxy1", "proxy2")) -> Server:
    """Return the host that holds it."""

    def holders() -> list[Server]:
        found = [cluster.lab[name] for name in names]
        found = [one for one in found if f" {vip(cluster)}/" in one.ssh("ip -o address").stdout]
        return found if len(found) == 1 else []

    return wait_until(holders, 60, "one host holds the proxies' VIP")[0]


def entries(cluster: Cluster) -> dict[str, tuple[str, int]]:
    """Return the address and port of each way to the primary. Without a VIP, the client tries each host in turn."""
    if cluster.write:
        return {DIRECT: (cluster.write, 5432), **{name: (vip(cluster), port) for name, port in PORTS.items()}}
    nodes, hosts = (",".join(cluster.lab[f"{kind}{number}"].address for number in (1, 2)) for kind in ("db", "proxy"))
    return {DIRECT: (nodes, 5432), "haproxy": (hosts, PORTS["haproxy"]), "pgbouncer": (hosts, PORTS["pgbouncer"])}


def connect(cluster: Cluster, host: str, port: int, **options: Any) -> Any:
    """Connect as the tests' user, and verify the server's certificate and name."""
    login = {"dbname": SHOP, "user": SHOP, "password": cluster.password, "connect_timeout": 3}
    tls = {"sslmode": "verify-full", "sslrootcert": cluster.secrets_file.with_name(f"{cluster.cluster_name}-ca.crt")}
    connection = psycopg2.connect(host=host, port=port, **{**login, **tls, **options})
    connection.autocommit = True
    return connection


def ask(connection: Any, statement: str) -> Any:
    """Return the first value of a statement's result."""
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None


def ask_once(cluster: Cluster, host: str, port: int, statement: str, **options: Any) -> Any:
    """The same on a new connection."""
    with contextlib.closing(connect(cluster, host, port, **options)) as connection:
        return ask(connection, statement)


def spread(cluster: Cluster, host: str, port: int, sessions: int = 20) -> collections.Counter[str]:
    """Count which node answers a read, in one new session each; ``error`` counts the failed ones."""
    names = {one.address: one.name for one in cluster.servers()}
    found: collections.Counter[str] = collections.Counter()
    for _session in range(sessions):
        try:
            # Pgpool-II sends a query with a volatile function to the primary, and this one is stable.
            found[names[ask_once(cluster, host, port, NODE)]] += 1
        except psycopg2.Error:
            found["error"] += 1
    return found


def wait_reads_on(cluster: Cluster, names: set[str], host: str, port: int) -> None:
    """Wait until exactly these nodes answer reads, without an error."""
    wait_until(lambda: set(spread(cluster, host, port, 6)) == names, 60, f"reads on port {port} reach {sorted(names)}")


def program(cluster: Cluster, *argv: str) -> str:
    """Run psql or pgbench as the tests' user, and return its output."""
    login = {"PGUSER": SHOP, "PGDATABASE": SHOP, "PGPASSWORD": cluster.password, "PGSSLMODE": "require"}
    done = subprocess.run(
        argv, env={**os.environ, **login}, capture_output=True, text=True, timeout=patient(120), check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@dataclass(frozen=True)
class Writers:
    """A writer with a ledger on each way to the primary."""

    cluster: Cluster
    traffic: Mapping[str, Traffic]

    def wait_writes(self, moment: float) -> None:
        """Wait until all of them commit again."""
        for name, one in self.traffic.items():
            one.wait_writes(moment, 120, f"commits through {name}")

    def outages(self, begin: float) -> dict[str, float]:
        """Return the longest write outage of each."""
        return {name: one.outages(begin)[0] for name, one in self.traffic.items()}

    def errors(self, name: str) -> list[Any]:
        """Return the attempts of one that were not acknowledged."""
        return [one for one in self.traffic[name].ledger() if one.outcome is not Outcome.ACKNOWLEDGED]


@contextlib.contextmanager
def writing(
    cluster: Cluster, name: str, ways: Mapping[str, tuple[str, int]] | None = None, *, patient_pool: bool = False
) -> Iterator[Writers]:
    """Write on every way, and at the end check every commit, and that no two nodes took writes at once.

    :param patient_pool: the client of PgBouncer waits for as long as it is paused.
    """
    run, traffic = f"{next(cluster.runs, 0):02d}-{name}", {}
    observed = {one.name: {"public": one.address} for one in cluster.servers()}
    with contextlib.ExitStack() as stack:
        for way, entry in (ways or entries(cluster)).items():
            place = Endpoints({} if traffic else observed, "", "", "", cluster.password, entry=entry)
            seconds = 100.0 if patient_pool and way == "pgbouncer" else 1.0
            one = Traffic(
                place, cluster.work / f"{run}-{way}", f"{run}-{way}-{time.time():.0f}", answer_seconds=seconds
            )
            traffic[way] = stack.enter_context(one)
        yield Writers(cluster, traffic)
    for one in traffic.values():
        one.check_guarantees(cluster.rows(one))


def switch_over(writers: Writers) -> dict[str, float]:
    """Run the playbook, and return the outages."""
    before, begin = writers.cluster.primary().name, time.monotonic()
    writers.cluster.playbooks.must("switchover")
    writers.wait_writes(time.monotonic())
    assert writers.cluster.primary().name != before
    return writers.outages(begin)


def power_cut(writers: Writers, server: Server) -> dict[str, float]:
    """Cut the power of a host, return the outages, and let the cluster heal by itself."""
    begin = time.monotonic()
    server.power_cut()
    try:
        writers.wait_writes(time.monotonic())
        return writers.outages(begin)
    finally:
        server.power_on()
        server.wait_booted()
        writers.cluster.wait_healthy(180)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual baseline: the same packages on the same two nodes, with only the unavoidable commands.

There is no cluster manager and no failure detection: the benchmark reacts as soon as it has injected the fault. Any
time beyond this baseline is the cluster's overhead.
"""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.pgha.cluster.plugins.module_utils.drill.observer import TABLE as OBSERVED
from ansible_collections.pgha.cluster.plugins.module_utils.drill.writer import TABLE as WRITTEN
from ansible_collections.pgha.cluster.tests.support.clients.client import DATABASE, USER
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

PLACE = {"PGHA_LAB": "bench", "PGHA_PREFIX": "10.84"}
"""The benchmarks' default lab; no other lab of this project uses this name or prefix."""
INSTALL_SECONDS = 600
HBA = "hostssl all all {prefix}.0.0/22 scram-sha-256\nhost replication all {prefix}.1.0/24 scram-sha-256"


def fresh(cluster: Cluster) -> None:
    """Recreate the lab's nodes; the image is kept."""
    cluster.playbooks.must("lab", lab_state="absent")
    cluster.playbooks.must("lab")


@contextlib.contextmanager
def lab_removed(cluster: Cluster) -> Iterator[None]:
    """Remove the lab at the end, even after Ctrl-C."""
    try:
        yield
    finally:
        cluster.playbooks.must("lab", lab_state="absent")


def packages_of(server: Server) -> set[str]:
    """Return the installed packages."""
    return set(server.must("dpkg-query -W -f '${Package}\\n'").split())


def received(server: Server) -> int:
    """Return the bytes received over a node's replication network since boot."""
    address = server.addresses["replication"]
    shown = json.loads(server.must(f"ip -json -statistics address show to {address}"))
    # Some versions print an empty entry for every interface without that address.
    return int(next(one for one in shown if one)["stats64"]["rx"]["bytes"])


def install(server: Server, packages: set[str]) -> None:
    """Install packages without starting their services."""
    server.must("printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d")
    apt = "DEBIAN_FRONTEND=noninteractive apt-get -qq"
    server.must(
        f"{apt} update && {apt} install -y --no-install-recommends {' '.join(sorted(packages))}",
        timeout=INSTALL_SECONDS,
    )


def settings(cluster: Cluster, version: str, primary: Server, name: str) -> str:
    """Return the shell commands that configure a node for streaming replication."""
    directory = f"/etc/postgresql/{version}/main"
    lines = [
        "listen_addresses = '*'",
        "wal_log_hints = on",
        f"cluster_name = '{name}'",
    ]
    rules = HBA.format(prefix=cluster.prefix)
    return "\n".join(
        [
            f"cat > {directory}/conf.d/raw.conf <<'END'\n" + "\n".join(lines) + "\nEND",
            f"cat >> {directory}/pg_hba.conf <<'END'\n{rules}\nEND",
        ]
    )


def deploy(cluster: Cluster, packages: dict[str, set[str]]) -> float:
    """Set up a streaming pair on bare nodes and return how long it took."""
    primary, standby = cluster.servers()
    began = time.monotonic()
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda server: install(server, packages[server.name]), list(cluster.lab)))
    version = primary.must("ls /usr/lib/postgresql")
    for server in (primary, standby):
        server.must(settings(cluster, version, primary, server.name))
    primary.must(f"pg_ctlcluster {version} main start")
    cluster.must_sql(primary, f"CREATE ROLE {USER} LOGIN REPLICATION PASSWORD '{cluster.password}'")
    follow(cluster, version, primary, standby)
    taken = time.monotonic() - began
    cluster.must_sql(primary, f"CREATE DATABASE {DATABASE} OWNER {USER}")
    cluster.must_sql(primary, f"SET ROLE {USER}; {WRITTEN}; {OBSERVED};", DATABASE)
    announce(cluster, primary)
    return taken


def follow(cluster: Cluster, version: str, primary: Server, standby: Server) -> None:
    """Clone the primary and make the clone its synchronous standby."""
    data = f"/var/lib/postgresql/{version}/main"
    copy = f"pg_basebackup -h {primary.addresses['replication']} -U {USER} -D {data} -R -c fast -X stream"
    # The password is unique to this run, and the pair only lives for a minute.
    standby.must(f"cd / && rm -rf {data} && PGPASSWORD='{cluster.password}' runuser -u postgres -- {copy}", timeout=120)
    standby.must(f"pg_ctlcluster {version} main start")
    wait_until(lambda: bool(cluster.standbys(primary)), 30, "the standby streams")
    # Only now: without a standby, a synchronous commit would wait forever.
    cluster.must_sql(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'")
    cluster.must_sql(primary, "SELECT pg_reload_conf()")


def announce(cluster: Cluster, server: Server) -> None:
    """Add the write VIP on a node; a ping from it updates the neighbors' ARP caches."""
    server.must(
        f"ip address add {cluster.write}/24 dev eth0 && ping -q -c 1 -w 5 -I {cluster.write} {cluster.prefix}.0.1"
    )


def kill_outage(cluster: Cluster) -> float:
    """Kill PostgreSQL and start it at once; return the outage of writes."""
    primary = cluster.primary()
    version = primary.must("ls /usr/lib/postgresql")
    with cluster.traffic("raw-kill") as traffic:
        fault_time = time.monotonic()
        primary.must(f"pkill -KILL -o -x postgres; pg_ctlcluster {version} main start")
        traffic.wait_writes(fault_time, 60, "clients commit again")
        return traffic.outages(fault_time)[0]


def power_outage(cluster: Cluster) -> float:
    """Cut the primary's power and promote the standby at once; return the outage of writes."""
    primary = cluster.primary()
    standby = cluster.other(primary)
    with cluster.traffic("raw-power") as traffic:
        fault_time = time.monotonic()
        primary.power_cut()
        cluster.must_sql(standby, "SELECT pg_promote(true)")
        announce(cluster, standby)
        traffic.wait_writes(fault_time, 60, "clients commit again")
        return traffic.outages(fault_time)[0]


def switchover_outage(cluster: Cluster) -> float:
    """Stop the primary and promote the standby at once; return the outage of writes."""
    primary = cluster.primary()
    standby = cluster.other(primary)
    version = primary.must("ls /usr/lib/postgresql")
    with cluster.traffic("raw-switchover") as traffic:
        began = time.monotonic()
        # Switch synchronous replication off: the old primary will not be there.
        cluster.must_sql(standby, "ALTER SYSTEM SET synchronous_standby_names = ''")
        cluster.must_sql(standby, "SELECT pg_reload_conf()")
        cluster.must_sql(primary, "CHECKPOINT")
        primary.must(f"pg_ctlcluster {version} main stop -m fast && ip address del {cluster.write}/24 dev eth0")
        cluster.must_sql(standby, "SELECT pg_promote(true)")
        announce(cluster, standby)
        traffic.wait_writes(began, 60, "clients commit again")
        return traffic.outages(began)[0]

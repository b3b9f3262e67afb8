# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients behind a real PgBouncer on the witness: a switchover delays them but causes no error."""

import contextlib
import time
from collections.abc import Iterator
from dataclasses import dataclass

import psycopg2
import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.clients.traffic import Endpoints, Traffic
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, Measurement
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_faults"), pytest.mark.usefixtures("healed")]
PORT = 6432
CONFIG = """[databases]
* = host={write} port=5432
[pgbouncer]
listen_addr = *
listen_port = {port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
admin_users = pgha_pooler
pool_mode = transaction
server_tls_sslmode = require
client_tls_sslmode = require
client_tls_cert_file = /etc/pgbouncer/pool.crt
client_tls_key_file = /etc/pgbouncer/pool.key
"""
INSTALL = (
    "apt-get -qq update && "
    "DEBIAN_FRONTEND=noninteractive apt-get -qqy install --no-install-recommends pgbouncer openssl"
)
START = """set -e
cd /etc/pgbouncer
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=pool -keyout pool.key -out pool.crt
chown postgres pool.key
systemctl restart pgbouncer
"""


@dataclass(frozen=True)
class Pool:
    """A running PgBouncer in front of the cluster."""

    address: str
    password: str

    def as_variable(self) -> dict[str, object]:
        """Return its entry for pgha_poolers."""
        return {"host": self.address, "port": PORT, "user": "pgha_pooler", "password": self.password}


class Pooled(Traffic):
    """Only a writer, without reader or observers."""

    def _start_all(self) -> None:
        place = ["--address", self.place.write, "--port", str(self.place.port)]
        # It waits for as long as the pool is paused. The pause's length is reported, not asserted.
        self._start("writer", "writer", [*place, "--name", self.name, "--answer-seconds", "25"], "--ledger")


@pytest.fixture
def pool(clients: Cluster) -> Iterator[Pool]:
    """The PgBouncer; it is removed afterwards."""
    vote = clients.lab["vote1"]
    password = "only-in-this-lab"
    users = f'"{SHOP}" "{clients.password}"\n"pgha_pooler" "{password}"\n'
    vote.must(INSTALL, timeout=180)
    for name, text in (("pgbouncer.ini", CONFIG.format(write=clients.write, port=PORT)), ("userlist.txt", users)):
        assert vote.ssh(f"cat >/etc/pgbouncer/{name}", stdin=text).rc == 0
    vote.must(START)
    try:
        yield Pool(vote.addresses["public"], password)
    finally:
        vote.must("apt-get -qqy purge pgbouncer; rm -rf /etc/pgbouncer", timeout=120)


@contextlib.contextmanager
def pooled_writer(cluster: Cluster, pool: Pool) -> Iterator[Traffic]:
    """A client that writes through the pool."""
    name = f"pooled-{time.time():.0f}"
    with Pooled(Endpoints({}, pool.address, "", "", cluster.password, PORT), cluster.work / name, name) as writer:
        yield writer


def test_clients_of_a_pool_see_no_error_in_a_switchover(clients: Cluster, pool: Pool, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "switchover, no pool") as run, pooled_writer(clients, pool) as writer:
        run.mark_fault()
        clients.playbooks.must("switchover", pgha_poolers=[pool.as_variable()])
        run.primary_is(run.standby)
        longest = writer.outages(run.fault_time)[0]
    wrong = [one for one in writer.ledger() if one.outcome is not Outcome.ACKNOWLEDGED]
    assert not wrong, wrong[:3]
    writer.check_guarantees(clients.rows(writer))
    fault_log.measured.append(Measurement("switchover, pgbouncer paused", "-", "-", longest))


def test_a_pause_that_times_out_leaves_the_primary_running(clients: Cluster, pool: Pool) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    with pooled_writer(clients, pool) as writer:
        held = psycopg2.connect(
            host=pool.address, port=PORT, dbname=SHOP, user=SHOP, password=clients.password, sslmode="require"
        )
        with contextlib.closing(held):
            held.cursor().execute("SELECT 1")
            refused = clients.playbooks.run("switchover", pgha_poolers=[pool.as_variable()])
            assert refused.rc != 0
            assert "PgBouncer PAUSE on" in refused.output, refused.output[-3000:]
        writer.wait_writes(time.monotonic(), 30, "clients of the pool commit again")
    clients.wait_healthy()
    assert clients.primary().name == primary.name

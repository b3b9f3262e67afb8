# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: steps in which PostgreSQL is slow, and nothing may move."""

import contextlib
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import psycopg

from ..clients.application import Application
from ..clients.client import SHOP
from ..failures import faults
from ..servers import health
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from .steps import ports_of

LOCK_SECONDS, TIMED_OUT = 14, 124
LOGINS_WAIT = "timeout 1 runuser -u postgres -- psql -Xc '' postgres; pgrep -f '^postgres: .* authentication waiting'"
AGENTS_POLL = r"^postgres: .*pgha_agent postgres \[local\] idle"


@contextlib.contextmanager
def nothing_moves(cluster: Cluster, seconds: int) -> Iterator[Callable[[], bool]]:
    """For this long no VIP moves. The function that it yields tries the session that is open on each port."""
    login = {"dbname": SHOP, "user": SHOP, "password": cluster.password, "tcp_user_timeout": 5000, "autocommit": True}
    with contextlib.ExitStack() as stack:
        sessions = [
            stack.enter_context(psycopg.connect(host=host, port=port, connect_timeout=30, **login))
            for host, port in ports_of(cluster).values()
        ]

        def sessions_work() -> bool:
            return all(session.execute("SELECT 1", prepare=False).fetchall() == [(1,)] for session in sessions)

        assert sessions_work()
        pool, monitor = stack.enter_context(ThreadPoolExecutor()), f"timeout {seconds} ip -4 -oneline monitor address"
        watches = [pool.submit(node.ssh, monitor, timeout=seconds + 45) for node in cluster.servers()]
        yield sessions_work
        assert [(watch.result().rc, watch.result().stdout) for watch in watches] == [(TIMED_OUT, "")] * len(watches)
        assert sessions_work()


@contextlib.contextmanager
def catalog_locked(cluster: Cluster, primary: Server, seconds: int) -> Iterator[Callable[[], bool]]:
    """Lock pg_authid, as VACUUM FULL does. The function that it yields tells whether that has ended."""
    lock = f"BEGIN; LOCK pg_authid; SELECT pg_switch_wal(); SELECT pg_sleep({seconds}); COMMIT;"
    with ThreadPoolExecutor() as pool:
        locked = pool.submit(cluster.must_sql, primary, lock, timeout=seconds + 45)
        wait_until(lambda: primary.ssh(LOGINS_WAIT).rc == 0, 30, "logins wait")
        yield lambda: locked.done() and locked.result() is not None


def must_outlast_a_catalog_lock(application: Application) -> None:
    """No VIP moves, and the open session on each port keeps working.

    The backend of pgha-agent's poll is stopped too, on both nodes, and the lock keeps a new one out.
    """
    cluster = application.cluster
    with application.step("catalog lock", answer_seconds=100.0) as run, contextlib.ExitStack() as stack:
        polled = [node for node in (run.primary, run.standby) if node.ssh("test -e /etc/pgha/agent.json").rc == 0]
        sessions_work = stack.enter_context(nothing_moves(cluster, LOCK_SECONDS + 3))
        ended = stack.enter_context(catalog_locked(cluster, run.primary, LOCK_SECONDS))
        for node in polled:
            stack.enter_context(faults.sick(node, "signal", "STOP", AGENTS_POLL))
        wait_until(lambda: sessions_work() and ended(), 60, "the lock has ended")
        run.must_stay(3)


def must_outlast_restarts_in_a_catalog_lock(cluster: Cluster, manager: str) -> None:
    """Our services restart on every node, as in a deploy, and get no session. The database is idle."""
    primary = cluster.primary()
    routes = [(node, "/primary" if node.name == primary.name else "/replica?lag=1GB") for node in cluster.servers()]
    with nothing_moves(cluster, 50) as sessions_work, catalog_locked(cluster, primary, 40) as ended:
        for node in cluster.servers():
            node.must(f"systemctl restart {manager} pgha-observer")
        restarted = time.monotonic()

        def served() -> bool:
            assert [(node.name, path) for node, path in routes if health.code(node, path) != 200] == []
            return sessions_work()

        wait_until(lambda: served() and ended(), 90, "the lock has ended")
        assert time.monotonic() - restarted > 20, "the lock was too short to show anything"
    cluster.wait_healthy()
    assert cluster.primary().name == primary.name

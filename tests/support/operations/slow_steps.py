# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S7: steps in which PostgreSQL is slow, and nothing may move."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import psycopg

from ..clients.application import Application
from ..clients.client import SHOP
from ..failures import faults
from ..servers.lab import wait_until
from .steps import ports_of

LOCK_SECONDS, TIMED_OUT = 14, 124
WATCH_ADDRESSES = f"timeout {LOCK_SECONDS + 3} ip -4 -oneline monitor address"
AGENTS_POLL = r"^postgres: .*pgha_agent postgres \[local\] idle"


def must_outlast_a_catalog_lock(application: Application) -> None:
    """Lock pg_authid, as VACUUM FULL does. No VIP moves, and the open session on each port keeps working.

    The backend of pgha-agent's poll is stopped too, on both nodes, and the lock keeps a new one out.
    """
    cluster, lock = application.cluster, f"BEGIN; LOCK pg_authid; SELECT pg_sleep({LOCK_SECONDS}); COMMIT;"
    login = {"dbname": SHOP, "user": SHOP, "password": cluster.password, "tcp_user_timeout": 5000, "autocommit": True}
    with application.step("catalog lock", answer_seconds=100.0) as run, contextlib.ExitStack() as stack:
        sessions = [
            stack.enter_context(psycopg.connect(host=host, port=port, connect_timeout=30, **login))
            for host, port in ports_of(cluster).values()
        ]
        polled = [node for node in (run.primary, run.standby) if node.ssh("test -e /etc/pgha/agent.json").rc == 0]

        def sessions_work() -> bool:
            return all(session.execute("SELECT 1", prepare=False).fetchall() == [(1,)] for session in sessions)

        assert sessions_work()
        pool = stack.enter_context(ThreadPoolExecutor())
        watches = [pool.submit(node.ssh, WATCH_ADDRESSES, timeout=60) for node in (run.primary, run.standby)]
        locked = pool.submit(cluster.must_sql, run.primary, lock, timeout=60)
        for node in polled:
            stack.enter_context(faults.sick(node, "signal", "STOP", AGENTS_POLL))
        wait_until(lambda: sessions_work() and locked.done(), 60, "the lock has ended")
        locked.result()
        run.must_stay(3)
        assert sessions_work()
        assert [(watch.result().rc, watch.result().stdout) for watch in watches] == [(TIMED_OUT, "")] * 2

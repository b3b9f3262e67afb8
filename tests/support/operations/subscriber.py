# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of a primary whose subscription has just received rows that no standby has."""

import shlex

from ..clients.application import Application
from ..clients.legacy import HeadOffice, head_office
from ..failures import faults
from ..servers.cluster import NEWEST_PSQL, PSQL
from ..servers.lab import Server, wait_until
from .steps import OUTAGE_SECONDS, STARTED

SENDERS = "-f 'postgres: .*walsende[r]'"
WAITS = "SELECT 1 FROM pg_stat_subscription JOIN pg_stat_activity USING (pid) WHERE wait_event = 'SyncRep'"
CONFIRMED = "SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn >= (SELECT max(lsn) FROM published)"


def _publish_during_a_stall(primary: Server, office: HeadOffice, then: str) -> None:
    """One command, because a standby that has stalled for long may no longer take over."""
    source = shlex.quote(f"host={office.host} dbname=postgres user=office password={office.password}")
    publisher, rows = f"{NEWEST_PSQL} -XAtq {source}", " -c 'INSERT INTO rates DEFAULT VALUES'" * 10
    last = "INSERT INTO rates DEFAULT VALUES; INSERT INTO published SELECT pg_current_wal_insert_lsn()"
    seen = f"({PSQL} -c {shlex.quote(WAITS)}; {publisher} -c {shlex.quote(CONFIRMED)}) | grep -q 1"
    primary.must(f"pkill -STOP {SENDERS} && {publisher} {rows} -c '{last}' && until {seen}; do :; done; {then}")


def must_skip_no_row(application: Application) -> None:
    """Subscribe with the default options, kill the postmaster, and cut the power."""
    cluster = application.cluster
    with head_office(f"{cluster.prefix}.0.1") as office:
        office.server.sql("CREATE TABLE published (lsn pg_lsn)")
        application.ask("CREATE TABLE rates (id int PRIMARY KEY)")
        office.subscribe(application.ask)
        with application.step("crash of a subscriber") as run:
            before = application.ask(STARTED, run.primary)
            _publish_during_a_stall(run.primary, office, f"pkill -KILL -o -x postgres; pkill -KILL {SENDERS}; true")
            wait_until(lambda: cluster.sql(run.primary, STARTED) not in ("", before), OUTAGE_SECONDS, "it runs")
            run.writes_return(OUTAGE_SECONDS)
        office.must_deliver(application.ask)
        with application.step("power cut of a subscriber") as run:
            # Suspended, they cannot drop the standby while the power cut is on its way.
            run.primary.must("systemctl kill --signal=STOP --kill-who=main 'pgha-agent*' 'pgha-guard*'")
            _publish_during_a_stall(run.primary, office, "true")
            with faults.power_cut(run.primary):
                run.writes_return(OUTAGE_SECONDS)
        office.must_deliver(application.ask)
        office.unsubscribe(application.ask)
        application.ask("DROP TABLE rates")

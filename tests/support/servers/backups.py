# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of a lab cluster, as a test sees them."""

import json
import time
from typing import Any

from ..clients.client import SHOP
from ..operations.playbooks import PlaybookResult
from .cluster import Cluster
from .lab import Server, wait_until

REPOSITORY = "/var/lib/pgbackrest"


def pgbackrest(cluster: Cluster, server: Server, words: str) -> str:
    """Run pgBackRest as an operator would."""
    return server.must(
        f"cd / && runuser -u postgres -- pgbackrest --stanza={cluster.cluster_name} {words}", timeout=600
    )


def backups(cluster: Cluster) -> list[dict[str, Any]]:
    """Return the backups in the repository, oldest first."""
    return list(json.loads(pgbackrest(cluster, cluster.primary(), "info --output=json"))[0]["backup"])


def fill_segment(cluster: Cluster, server: Server) -> str:
    """Complete a WAL segment, and return its name."""
    sql = "SELECT 1 FROM pg_logical_emit_message(true, 'test', ''); SELECT pg_walfile_name(pg_switch_wal())"
    return cluster.must_sql(server, sql).split()[-1]


def archived(cluster: Cluster, segment: str) -> str:
    """Return the path of a segment on the repository host; empty if it is not there."""
    return cluster.lab["backup1"].must(f"find {REPOSITORY}/archive -name '{segment}-*.zst'")


def archive_segment(cluster: Cluster) -> str:
    """Complete a WAL segment, and return its path on the repository host."""
    segment = fill_segment(cluster, cluster.primary())
    return wait_until(lambda: archived(cluster, segment), 90, f"{segment} is archived")


def write_some(cluster: Cluster, name: str) -> tuple[str, list[int]]:
    """Run the writer for some commits; return its name and the numbers of its rows, checked against its ledger."""
    with cluster.traffic(name) as traffic:
        traffic.wait_writes(time.monotonic(), 60, "clients commit")
    rows = cluster.rows(traffic)
    traffic.check_guarantees(rows, {cluster.read})
    return traffic.name, sorted(rows)


def commits(cluster: Cluster) -> str:
    """Return a fingerprint of all rows of all writers, with their number."""
    digest = "md5(string_agg(writer || ' ' || number, ',' ORDER BY writer, number))"
    return cluster.must_sql(cluster.primary(), f"SELECT count(*), {digest} FROM written", SHOP)


def restore(cluster: Cluster, **target: Any) -> PlaybookResult:
    """Restore, and require a redundant cluster without findings."""
    result = cluster.playbooks.must("restore", pgha_confirm=cluster.cluster_name, **target)
    assert "OK: healthy; redundant" in result.output, result.output[-3000:]
    cluster.wait_healthy()
    return result


def started_at(cluster: Cluster) -> tuple[str, str]:
    """Return the primary and its start time, which any restart or failover changes."""
    primary = cluster.primary()
    return primary.name, cluster.must_sql(primary, "SELECT pg_postmaster_start_time()")

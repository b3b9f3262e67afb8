# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a timeline that the cluster abandons, and removing it from the WAL archive."""

import contextlib
from collections.abc import Iterator

from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from ..servers.setups import ARCHIVE
from .faults import service_paused


@contextlib.contextmanager
def promoted_by_hand(cluster: Cluster, standby: Server) -> Iterator[str]:
    """Promote a standby behind the cluster's back, and rebuild it afterwards; provide the timeline that it was on.

    Its pgha-guard is paused meanwhile, because that stops a second primary at once, even in maintenance mode.
    """
    standby.must(f"crm --force node maintenance {standby.name}")
    try:
        with service_paused(standby, "pgha-guard"):
            cluster.must_sql(standby, "SELECT pg_promote(true)", timeout=60)
            timeline = cluster.must_sql(standby, "SELECT left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)")
            archived = f"test -s {ARCHIVE}/{timeline}.history"
            wait_until(lambda: standby.ssh(archived).rc == 0, 60, "the timeline's history file is archived")
            yield timeline
        wait_until(lambda: standby.ssh("pgrep -x postgres").rc == 1, 30, "pgha-guard has stopped it")
    finally:
        # Its data has diverged, so it is rebuilt as status advises.
        standby.must(f"crm node ready {standby.name}")
        cluster.recover()


def move_aside(server: Server, timeline: str) -> None:
    """Run the command of docs/runbooks/status.md for an abandoned timeline."""
    server.must(
        f"cd {ARCHIVE} && mkdir abandoned-{timeline} && find . -maxdepth 1 -type f"
        f" \\( -name '{timeline}*' -o -name '*.partial' \\) -exec mv -t abandoned-{timeline} {{}} +"
    )

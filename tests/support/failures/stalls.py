# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must stay the same in a cluster that tolerates a stall."""

from ..servers.cluster import Cluster
from ..servers.lab import Server

BOOT = "cat /proc/sys/kernel/random/boot_id; cut -d' ' -f22 /proc/1/stat"
POSTMASTER = "pgrep -o -x postgres"
WAL_SENDER = "SELECT pid, sync_state FROM pg_stat_replication"
DRBD_DISCONNECTS = "dmesg | grep -c 'conn( Connected ->'"


def processes(cluster: Cluster) -> dict[str, str]:
    """Return what changes when a node is fenced or its PostgreSQL restarts."""
    return {one.name: one.ssh(f"{BOOT}; {POSTMASTER}", timeout=20).stdout for one in cluster.servers()}


def continuity(cluster: Cluster, primary: Server) -> dict[str, str]:
    """Return :func:`processes`, and what changes when the synchronous standby is dropped."""
    streams = cluster.stack.reads_on_standbys
    replication = cluster.sql(primary, WAL_SENDER) if streams else primary.ssh(DRBD_DISCONNECTS).stdout
    return {**processes(cluster), "replication": replication}

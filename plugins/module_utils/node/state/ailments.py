# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names what makes a node sick, on every stack: its disks, suspended processes, slow commits and lost packets."""

from __future__ import annotations

import re
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from ...common.system.proc import pids, stat_of, text_of
from ...common.timeouts import hang_seconds
from ...model.codes import Code
from ...postgres.local import disk_probe
from ...postgres.local.backlog import Backlog
from ...postgres.local.poll import Row
from ...postgres.local.processes import Processes
from ...runtime.loop import Worker
from ..config import NodeConfig
from .packet_loss import PacketLoss

SEARCH_SECONDS = 4.0
SLOW_COMMIT_SECONDS, COMMIT_SAMPLES = 0.1, 20
UNIT = re.compile(r"(?m):([^:\n]*)/system.slice/(pgha-[\w-]+|pacemaker|corosync[\w-]*|patroni|keepalived)\.service$")
AUXILIARY = re.compile(r"postgres: (?:\S+: )?(checkpointer|background writer|wal(?:writer|sender|receiver)|startup)")


def cluster_unit(groups: str, of_init: str) -> str:
    """Return the cluster's service that a process belongs to, given its /proc/<pid>/cgroup and that of process 1.

    A container may see its groups under a prefix, and a host sees those of its containers.
    """
    return next((unit for root, unit in UNIT.findall(groups) if f":{root}/init.scope" in of_init), "")


def suspended_processes(postgres: Processes) -> Iterator[str]:
    """Describe each process of PostgreSQL or of the cluster that has had a SIGSTOP."""
    for pid in (pid for pid in pids() if (stat := stat_of(pid)) and stat.state == "T"):
        if postgres.includes(pid):
            title = postgres.title(pid)
            other = "backend" if title.startswith("postgres: ") else "postmaster"
            yield f"PostgreSQL's {found[1] if (found := AUXILIARY.match(title)) else other} (process {pid})"
        elif unit := cluster_unit(text_of(Path(f"/proc/{pid}/cgroup")), text_of(Path("/proc/1/cgroup"))):
            yield f"{unit} (process {pid})"


class Ailments:
    """No method blocks.

    :param runs: returns whether PostgreSQL answers.
    """

    def __init__(self, config: NodeConfig, runs: Callable[[], bool], run_directory: Path) -> None:
        self._config, self._published = config, run_directory / disk_probe.PUBLISHED.name
        self._data = data = config.instance.data
        # An open directory would keep a disk that moves from being unmounted.
        self._disks = disk_probe.DiskWatch(
            lambda: data if config.instance.data_directory and (config.streaming or runs()) else None,
            config.service_directories,
            runs,
        )
        self._suspended: dict[str, float] = {}
        self._lasting: list[str] = []
        self._backlog, self._waits = Backlog(config.tolerance), deque[float](maxlen=COMMIT_SAMPLES)
        self._slow = False
        self.commit_seconds: float | None = None
        self._loss = PacketLoss(config)
        self.workers = {
            "disks": self._disks.worker,
            "processes": Worker("processes", self._search),
            "packets": Worker("packets", self._loss.poll),
        }

    def _search(self) -> float:
        now = time.monotonic()
        self._suspended = {one: self._suspended.get(one, now) for one in suspended_processes(Processes(self._data))}
        self._lasting = [one for one, since in self._suspended.items() if now - since > self._config.tolerance]
        return 1.0 if self._suspended else SEARCH_SECONDS

    def note_poll(self, row: Row | None) -> None:
        """Take the latency of replication into account, once a second."""
        awaited = [one for one in (row.senders.values() if row else ()) if one.sync_state in ("sync", "quorum")]
        confirmed = max((one.flushed or 0 for one in awaited), default=None)
        age = self._backlog.observe(row.position if row else 0, confirmed, time.monotonic())
        if awaited:
            self._waits.append(max(age, min(one.flush_seconds or 0 for one in awaited)))
        else:
            self._waits.clear()
        self.commit_seconds = mean = round(sum(self._waits) / len(self._waits), 4) if awaited else None
        # Not for one short stall, and with hysteresis.
        often = sum(wait > SLOW_COMMIT_SECONDS for wait in self._waits) > COMMIT_SAMPLES / 4
        if self._slow:
            self._slow = (mean or 0) > SLOW_COMMIT_SECONDS / 2
        else:
            self._slow = often and (mean or 0) > SLOW_COMMIT_SECONDS

    def read(self, sick: Mapping[str, str]) -> dict[str, str]:
        """Publish the state of the disks, and return the messages by the code of their finding.

        :param sick: why other nodes were replaced.
        """
        name, tolerance, disks, now = self._config.name, self._config.tolerance, self._disks.read(), time.monotonic()
        disk_probe.publish(disks, self._published)
        limits = {True: tolerance + disk_probe.PROBE_SECONDS, False: hang_seconds(tolerance)}
        wait = f"commits on {name} wait {(self.commit_seconds or 0) * 1000:.0f} ms for a standby, on average"
        lost = f"{self._loss.share * 100:.0f} % of the replication packets that {name} sends are lost"
        found = {
            Code.DISK_HUNG: [
                disk.describe(name, now) for disk in disks if disk.stalled_for(now) > limits[disk.counted]
            ],
            Code.DISK_FAILING: [disk.describe(name, now) for disk in disks if disk.error],
            Code.PROCESS_STOPPED: [f"{process} on {name} is suspended" for process in self._lasting[:5]],
            Code.NODE_SICK: [f"{node} was sick: {why}" for node, why in sick.items()],
            Code.COMMITS_SLOW: [wait] if self._slow else [],
            Code.PACKETS_LOST: [lost] if self._loss.share else [],
        }
        return {code.code: "; ".join(messages) for code, messages in found.items() if messages}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CPU and memory use of a service on an idle node, by default pgha-agent.

CPU time covers the main process and all its children; Linux adds those that have exited to their parent's child times.
Memory covers only the main process, because the children are short-lived.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from ansible_collections.pgha.cluster.tests.bench.figures import MEGABYTE
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

SECONDS = 60.0
KILOBYTE = 2**10
SAMPLE = """
pid=$(systemctl show --property MainPID --value $unit)
echo $pid $(getconf CLK_TCK) $(cut -d ' ' -f 1 /proc/uptime) $(awk '$1 == "VmRSS:" {print $2}' /proc/$pid/status)
cat /proc/[0-9]*/stat 2>/dev/null || true
"""


@dataclass(frozen=True)
class Sample:
    """One sample of a node's pgha-agent.

    :ivar at: seconds since the node booted.
    :ivar used: CPU seconds since the agent started.
    :ivar resident: megabytes.
    """

    pid: int
    at: float
    used: float
    resident: float


@dataclass(frozen=True)
class Cost:
    """What an agent costs: percent of one core, and megabytes."""

    percent: float
    megabytes: float


def ticks(stats: str, first: int) -> int:
    """Return the CPU time of a process and all its descendants, including those that have exited.

    :param stats: the lines of ``/proc/<pid>/stat`` of all processes.
    :raises ValueError: the process is not among them.
    """
    parents, times = {}, {}
    for line in stats.splitlines():
        # The name is in parentheses and may contain anything, including parentheses.
        head, _bracket, tail = line.rpartition(") ")
        fields, pid = tail.split(), int(head.split()[0])
        parents[pid], times[pid] = int(fields[1]), sum(int(field) for field in fields[11:15])
    if first not in times:
        raise ValueError(f"no process {first} runs")
    family, size = {first}, 0
    while size < len(family):
        size = len(family)
        family |= {pid for pid, parent in parents.items() if parent in family}
    return sum(times[pid] for pid in family)


def sample_of(text: str) -> Sample:
    """Parse the output of `SAMPLE`.

    :raises ValueError: no agent runs there.
    """
    heading, _newline, stats = text.partition("\n")
    words = heading.split()
    if len(words) != 4:
        raise ValueError(f"no agent runs: {heading!r}")
    pid = int(words[0])
    return Sample(pid, float(words[2]), ticks(stats, pid) / int(words[1]), int(words[3]) * KILOBYTE / MEGABYTE)


def between(before: Sample, after: Sample) -> Cost:
    """Return the agent's cost between two samples.

    :raises ValueError: it was restarted in between.
    """
    if before.pid != after.pid:
        raise ValueError(f"the agent was restarted: process {before.pid}, then {after.pid}")
    return Cost(100 * (after.used - before.used) / (after.at - before.at), after.resident)


def samples(servers: Sequence[Server], unit: str) -> dict[str, Sample]:
    """Sample all nodes in parallel."""
    with ThreadPoolExecutor() as pool:
        answers = pool.map(lambda server: sample_of(server.must(f"unit={unit}.service{SAMPLE}")), servers)
        return {server.name: sample for server, sample in zip(servers, answers, strict=True)}


def costs(servers: Sequence[Server], seconds: float = SECONDS, unit: str = "pgha-agent") -> Mapping[str, Cost]:
    """Return the cost of the service on each node over this many seconds."""
    before = samples(servers, unit)
    time.sleep(seconds)
    after = samples(servers, unit)
    return {name: between(sample, after[name]) for name, sample in before.items()}


def unit_costs(servers: Sequence[Server], units: Sequence[str]) -> list[dict[str, Cost]]:
    """Return for each node the cost of those of these services that run there."""
    states = servers[0].ssh(f"systemctl show --value --property=MainPID {' '.join(units)}").stdout.split()
    active = [unit for unit, state in zip(units, states, strict=True) if state != "0"]
    with ThreadPoolExecutor(len(active)) as pool:
        found = dict(zip(active, pool.map(lambda unit: costs(servers, unit=unit), active), strict=True))
    return [{unit: found[unit][server.name] for unit in active} for server in servers]

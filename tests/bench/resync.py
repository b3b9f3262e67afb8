# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cost of a DRBD resync after a given amount was written while the standby was off.

The BMC fakes its power commands meanwhile: fencing would otherwise power the node on again before everything is
written. That is safe, because the node is already off.
"""

from __future__ import annotations

import json
import time
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.model import Disk, Resource
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.parse import parse_proc
from ansible_collections.pgha.cluster.tests.bench import raw
from ansible_collections.pgha.cluster.tests.bench.figures import MEGABYTE, Resync
from ansible_collections.pgha.cluster.tests.support.clients.client import DATABASE
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, patient, wait_until

MINOR = 0
SETTLE = "VACUUM (FREEZE, ANALYZE);\nCHECKPOINT;"
SETTLE_SECONDS = 120
OUTDATED_SECONDS = 120
WRITE_SECONDS = 120
BACK_SECONDS = 240
FILE = f"$(findmnt --noheadings --output TARGET --source /dev/drbd{MINOR})/bench"
# Identical blocks are not sent, so the data must be random.
WRITE = f"dd if=/dev/urandom of={FILE} bs=1M count={{megabytes}} iflag=fullblock oflag=direct conv=fsync && sync"
# One process polls twenty times a second; under User-mode Linux, starting one per poll would take too long.
WATCH = """
import json, sys, time
end, last = time.monotonic() + float(sys.argv[1]), ""
while "ds:UpToDate/UpToDate" not in last:
    if time.monotonic() > end:
        sys.exit("the resync did not finish in time:\\n" + last)
    with open("/proc/drbd") as file:
        proc = file.read()
    if proc != last:
        last = proc
        print(json.dumps([time.monotonic(), proc]))
    time.sleep(0.05)
"""


def state(server: Server) -> Resource:
    """Return the DRBD state on a node."""
    found = parse_proc(server.must("cat /proc/drbd"), MINOR)
    assert found is not None, f"{server.name} has no DRBD device"
    return found


def peer_outdated(one: Resource) -> bool:
    """Return whether the primary writes alone, with its peer marked Outdated so that it cannot be promoted."""
    return one.peer_disk is Disk.OUTDATED and not one.suspended


def lasted(output: str) -> float:
    """Return the seconds from the connection until both disks were UpToDate, from the output of `WATCH`.

    :raises ValueError: they were never connected.
    """
    polls = [json.loads(line) for line in output.splitlines()]
    found = [(at, parse_proc(proc, MINOR)) for at, proc in polls]
    connected = [at for at, one in found if one is not None and one.connected]
    if not connected:
        raise ValueError("the disks were never seen connected")
    return float(connected[-1] - connected[0])


def watched(server: Server) -> str:
    """Poll DRBD on the primary until both disks are UpToDate."""
    seconds = patient(BACK_SECONDS)
    answer = server.ssh(f"python3 - {seconds}", timeout=BACK_SECONDS + 30, stdin=WATCH)
    assert answer.rc == 0, answer.stderr
    return answer.stdout


def resynced(cluster: Cluster, megabytes: int) -> Resync:
    """Power the standby off, write this much on the primary, power it on, and return the cost of the resync."""
    cluster.wait_healthy()
    primary = cluster.primary()
    standby = cluster.other(primary)
    # PostgreSQL keeps running, so first flush and vacuum what earlier clients have left.
    cluster.must_sql(primary, SETTLE, DATABASE, timeout=SETTLE_SECONDS)
    with faults.bmc_lying(standby), faults.power_cut(standby):
        wait_until(lambda: peer_outdated(state(primary)), OUTDATED_SECONDS, f"{primary.name} writes alone")
        primary.must(WRITE.format(megabytes=megabytes), timeout=WRITE_SECONDS)
        lacking = (state(primary).out_of_sync or 0) / MEGABYTE
        assert lacking >= megabytes, f"{megabytes} MB were written, and {standby.name} lacks {lacking:.1f} MB"
        # From here on fencing works normally.
        standby.bmc_start()
        with ThreadPoolExecutor(max_workers=1) as pool:
            watching = pool.submit(watched, primary)
            began = time.monotonic()
            standby.power_on()
            seconds = lasted(watching.result())
        back = time.monotonic() - began
        came = raw.received(standby) / MEGABYTE
    primary.must(f"rm {FILE} && sync")
    return Resync(megabytes, lacking, came, seconds, back)

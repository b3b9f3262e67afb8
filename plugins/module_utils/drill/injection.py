# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects the faults of a drill on a node.

No fault needs the controller to end. The cluster manager recovers from a kill, a transient systemd unit ends a hang or
a stall, and the kernel ends an isolation.
"""

from __future__ import annotations

import ipaddress
import math
import os
import signal
import time
from typing import Literal

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.runner import output_of, run
from ..common.system.systemd import show, transient
from ..common.timeouts import hang_seconds
from ..common.wait import wait_until
from ..node import config
from ..node.state import snapshot
from ..postgres import pgdata
from ..postgres.local.processes import Processes
from .faults import ISOLATION_SECONDS, STALL_SHARE

NOTICE_SECONDS = 30.0
TABLE = "inet pgha_drill"
UNIT = "pgha-drill-stall"


def stall_command(pids: list[int], seconds: float) -> list[str]:
    """Return the command for a stall. systemd resumes the processes however the unit ends."""
    numbers = " ".join(map(str, pids))
    # A process may have exited since it was listed, which makes kill report an error.
    resume = f"--property=ExecStopPost=-/bin/sh -c 'kill -CONT {numbers}'"
    command = ["/bin/sh", "-c", f"kill -STOP {numbers}; sleep {seconds:g}"]
    return transient(command, f"--unit={UNIT}", "--wait", "--property=Nice=-15", resume)


def _stall(node: config.NodeConfig) -> None:
    shown = show(run, node.membership_unit, ["MainPID"])
    # PID 0 would signal the whole process group.
    pids = [pid for pid in (int(shown.partition("=")[2]), *Processes(node.instance.data).all()) if pid]
    argv = stall_command(pids, STALL_SHARE * node.tolerance)
    output_of(argv, "The stall could not be injected.", timeout=node.tolerance + NOTICE_SECONDS, runner=run)


def _hang(node: config.NodeConfig, postmaster: int) -> None:
    processes, seconds = Processes(node.instance.data), hang_seconds(node.tolerance) + NOTICE_SECONDS
    argv = [word for word in stall_command(processes.all(), seconds) if word != "--wait"]
    output_of(argv, "The hang could not be injected.", timeout=NOTICE_SECONDS, runner=run)
    try:
        ends = time.monotonic() + seconds
        wait_until(lambda: not processes.includes(postmaster), ends, "the hung PostgreSQL is replaced", 0.2)
    finally:
        run(["systemctl", "stop", UNIT], timeout=NOTICE_SECONDS)


def isolation_rules(addresses: list[str], seconds: int) -> str:
    """Return the nftables commands. The addresses expire by themselves."""
    lines = [f"add table {TABLE}", f"delete table {TABLE}", f"add table {TABLE}"]
    lines += [f"add chain {TABLE} {way} {{ type filter hook {way} priority -300; }}" for way in ("input", "output")]
    for version, family in ((4, "ip"), (6, "ip6")):
        lines.append(f"add set {TABLE} v{version} {{ type ipv{version}_addr; timeout {seconds}s; }}")
        for way, side in (("input", "saddr"), ("output", "daddr")):
            lines.append(f"add rule {TABLE} {way} {family} {side} @v{version} drop")
    lines += [f"add element {TABLE} v{one.version} {{ {one} }}" for one in map(ipaddress.ip_address, addresses)]
    return "; ".join(lines)


@acts
def isolate(addresses: list[str]) -> Result:
    """Drop all packets from and to these addresses, and return when that is over."""
    node = config.load()
    state, seconds = snapshot.read(time.monotonic()), math.ceil(node.tolerance + ISOLATION_SECONDS)
    if state is None or not state.redundant:
        raise PghaError("The cluster is no longer redundant, so no fault was injected.")
    done = run(["nft", isolation_rules(addresses, seconds)], timeout=NOTICE_SECONDS)
    if done.rc != 0:
        raise PghaError(f"{node.name} could not be isolated.", said=done.stderr)
    time.sleep(seconds)
    run(["nft", f"delete table {TABLE}"], timeout=NOTICE_SECONDS)
    return {"changed": True}


@acts
def inject(fault: Literal["kill", "hang", "stall"]) -> Result:
    """Inject the fault, if this node is still the primary of a redundant cluster.

    A hang stops PostgreSQL until the cluster manager has killed it, or has had ample time for that. A stall also stops
    Corosync, pgha-agent or Patroni, for less than the failure tolerance.
    """
    node = config.load()
    state, pid = snapshot.read(time.monotonic()), pgdata.postmaster_pid(node.instance.data)
    if state is None or state.role != snapshot.PRIMARY or not state.redundant or pid is None:
        raise PghaError(f"{node.name} is no longer the primary of a redundant cluster, so no fault was injected.")
    if fault == "stall":
        _stall(node)
        return {"changed": True}
    if fault == "hang":
        _hang(node, pid)
    else:
        os.kill(pid, signal.SIGKILL)

    def noticed() -> bool:
        now = snapshot.read(time.monotonic())
        return now is not None and now.role != snapshot.PRIMARY

    # Otherwise the next task could take the state from before the fault for the recovery.
    wait_until(noticed, time.monotonic() + NOTICE_SECONDS, "pgha-observer has noticed the crash", 0.02)
    return {"changed": True}

#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills or stalls PostgreSQL, or isolates a node, for a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_fault
short_description: Kill PostgreSQL, or stall or isolate a node, for a drill
version_added: 0.2.0
description:
  - Run it as root on the primary, or for V(isolate) on either node. No fault needs the controller to end. The cluster
    manager recovers from a kill, a transient systemd unit ends a hang or a stall, and the kernel ends an isolation.
extends_documentation_fragment:
  - pgha.cluster.attributes.drill
  - pgha.cluster.attributes.internal
options:
  fault:
    description:
      - V(kill) sends SIGKILL to the postmaster.
      - V(hang) stops PostgreSQL until the cluster manager has killed it, or has had ample time for that.
      - V(stall) stops PostgreSQL and Corosync, pgha-agent or Patroni for 40 percent of the failure tolerance.
      - V(isolate) drops all packets from and to O(addresses), for ten seconds more than the failure tolerance.
    type: str
    choices: [kill, hang, stall, isolate]
    required: true
  addresses:
    description: The addresses of the other node and the witness.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Kill PostgreSQL
  pgha.cluster.drill_fault:
    fault: kill
"""

RETURN = r"""
"""

import ipaddress
import math
import os
import signal
import time
from pathlib import Path
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, output_of, run
from ..module_utils.common.system.systemd import show
from ..module_utils.common.timeouts import hang_seconds
from ..module_utils.common.wait import wait_until
from ..module_utils.drill.faults import ISOLATION_SECONDS, STALL_SHARE
from ..module_utils.node import config
from ..module_utils.node.state import snapshot
from ..module_utils.postgres import pgdata
from ..module_utils.postgres.local.processes import Processes

NOTICE_SECONDS = 30.0
TABLE = "inet pgha_drill"
UNIT = "pgha-drill-stall"


def stall_command(pids: list[int], seconds: float) -> list[str]:
    """Return the command for a stall. systemd resumes the processes however the unit ends."""
    numbers = " ".join(map(str, pids))
    # A process may have exited since it was listed, which makes kill report an error.
    resume = f"--property=ExecStopPost=-/bin/sh -c 'kill -CONT {numbers}'"
    options = [f"--unit={UNIT}", "--collect", "--wait", "--quiet", "--property=Nice=-15", resume]
    return ["systemd-run", *options, "/bin/sh", "-c", f"kill -STOP {numbers}; sleep {seconds:g}"]


def _stall(node: config.NodeConfig, runner: Runner) -> None:
    shown = show(runner, node.membership_unit, ["MainPID"])
    # PID 0 would signal the whole process group.
    pids = [pid for pid in (int(shown.partition("=")[2]), *Processes(node.instance.data).all()) if pid]
    argv = stall_command(pids, STALL_SHARE * node.tolerance)
    output_of(argv, "The stall could not be injected.", timeout=node.tolerance + NOTICE_SECONDS, runner=runner)


def _hang(node: config.NodeConfig, postmaster: int, runner: Runner) -> None:
    processes, seconds = Processes(node.instance.data), hang_seconds(node.tolerance) + NOTICE_SECONDS
    argv = [word for word in stall_command(processes.all(), seconds) if word != "--wait"]
    output_of(argv, "The hang could not be injected.", timeout=NOTICE_SECONDS, runner=runner)
    try:
        ends = time.monotonic() + seconds
        wait_until(lambda: not processes.includes(postmaster), ends, "the hung PostgreSQL is replaced", 0.2)
    finally:
        runner(["systemctl", "stop", UNIT], timeout=NOTICE_SECONDS)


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


def isolate(
    addresses: list[str], node: config.NodeConfig, runner: Runner, published: Path = snapshot.PATH
) -> dict[str, Any]:
    """Cut this node off from these addresses, and return when that is over."""
    state, seconds = snapshot.read(time.monotonic(), published), math.ceil(node.tolerance + ISOLATION_SECONDS)
    if state is None or not state.redundant:
        raise PghaError("The cluster is no longer redundant, so no fault was injected.")
    done = runner(["nft", isolation_rules(addresses, seconds)], timeout=NOTICE_SECONDS)
    if done.rc != 0:
        raise PghaError(f"{node.name} could not be isolated.", said=done.stderr)
    time.sleep(seconds)
    runner(["nft", f"delete table {TABLE}"], timeout=NOTICE_SECONDS)
    return {"changed": True}


def work(fault: str, node: config.NodeConfig, runner: Runner, published: Path = snapshot.PATH) -> dict[str, Any]:
    """Inject the fault, if this node is still the primary of a redundant cluster."""
    state, pid = snapshot.read(time.monotonic(), published), pgdata.postmaster_pid(node.instance.data)
    if state is None or state.role != snapshot.PRIMARY or not state.redundant or pid is None:
        raise PghaError(f"{node.name} is no longer the primary of a redundant cluster, so no fault was injected.")
    if fault == "stall":
        _stall(node, runner)
        return {"changed": True}
    if fault == "hang":
        _hang(node, pid, runner)
    else:
        os.kill(pid, signal.SIGKILL)

    def noticed() -> bool:
        now = snapshot.read(time.monotonic(), published)
        return now is not None and now.role != snapshot.PRIMARY

    # Otherwise the next task could take the state from before the fault for the recovery.
    wait_until(noticed, time.monotonic() + NOTICE_SECONDS, "pgha-observer has noticed the crash", 0.02)
    return {"changed": True}


def _inject(fault: str, addresses: list[str]) -> dict[str, Any]:
    return isolate(addresses, config.load(), run) if fault == "isolate" else work(fault, config.load(), run)


def main() -> None:
    """Entry point."""
    arguments = {
        "fault": {"type": "str", "choices": ["kill", "hang", "stall", "isolate"], "required": True},
        "addresses": {"type": "list", "elements": "str", "default": []},
    }
    run_module(arguments, lambda module: _inject(**module.params), supports_check_mode=False)


if __name__ == "__main__":
    main()

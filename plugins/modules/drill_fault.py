#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills or stalls PostgreSQL for a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_fault
short_description: Kill PostgreSQL or stall a node, for a drill
version_added: 0.2.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Run it as root on the primary. Neither fault needs the controller to end. The cluster manager recovers from a kill,
    and a transient systemd unit ends a stall.
extends_documentation_fragment:
  - pgha.cluster.attributes.drill
  - pgha.cluster.attributes.internal
options:
  fault:
    description:
      - V(kill) sends SIGKILL to the postmaster.
      - V(stall) stops PostgreSQL and Corosync, pgha-agent or Patroni for 40 percent of the failure tolerance.
    type: str
    choices: [kill, stall]
    required: true
"""

EXAMPLES = r"""
- name: Kill PostgreSQL
  pgha.cluster.drill_fault:
    fault: kill
"""

RETURN = r"""
"""

import os
import signal
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.systemd import show
from ..module_utils.common.wait import wait_until
from ..module_utils.drill.faults import STALL_SHARE
from ..module_utils.node import config, snapshot
from ..module_utils.postgres import pgdata

NOTICE_SECONDS = 30.0


def stall_command(pids: list[int], seconds: float) -> list[str]:
    """Return the command for a stall. systemd resumes the processes however the unit ends."""
    numbers = " ".join(map(str, pids))
    # A process may have exited since it was listed, which makes kill report an error.
    resume = f"--property=ExecStopPost=-/bin/sh -c 'kill -CONT {numbers}'"
    options = ["--unit=pgha-drill-stall", "--collect", "--wait", "--quiet", "--property=Nice=-15", resume]
    return ["systemd-run", *options, "/bin/sh", "-c", f"kill -STOP {numbers}; sleep {seconds:g}"]


def _stall(node: config.NodeConfig, runner: Runner) -> None:
    shown = show(runner, node.membership_unit, ["MainPID"])
    # PID 0 would signal the whole process group.
    pids = [pid for pid in (int(shown.partition("=")[2]), *pgdata.processes(Path(node.data_directory))) if pid]
    argv = stall_command(pids, STALL_SHARE * node.tolerance)
    done = runner(argv, timeout=node.tolerance + NOTICE_SECONDS)
    if done.rc != 0:
        raise PghaError("The stall could not be injected.", ran=argv, said=done.stderr)


def work(fault: str, node: config.NodeConfig, runner: Runner, published: Path = snapshot.PATH) -> dict[str, Any]:
    """Inject the fault, if this node is still the primary of a redundant cluster."""
    state, pid = snapshot.read(time.monotonic(), published), pgdata.postmaster_pid(Path(node.data_directory))
    if state is None or state.role != snapshot.PRIMARY or not state.redundant or pid is None:
        raise PghaError(f"{node.name} is no longer the primary of a redundant cluster, so no fault was injected.")
    if fault == "stall":
        _stall(node, runner)
        return {"changed": True}
    os.kill(pid, signal.SIGKILL)

    def noticed() -> bool:
        now = snapshot.read(time.monotonic(), published)
        return now is not None and now.role != snapshot.PRIMARY

    # Otherwise the next task could take the state from before the fault for the recovery.
    wait_until(noticed, time.monotonic() + NOTICE_SECONDS, "pgha-observer has noticed the crash", 0.02)
    return {"changed": True}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={"fault": {"type": "str", "choices": ["kill", "stall"], "required": True}})
    finish(module, lambda: work(module.params["fault"], config.load(), run))


if __name__ == "__main__":
    main()

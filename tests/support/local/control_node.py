# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs pgha, or without arguments pgha-control, from an installed release: control_node.py DIRECTORY NODE [ARGUMENTS].

The node's files are in that directory. pg_ctl stands in for the cluster manager, and waits while ``hold`` exists.
"""

import functools
import importlib
import os
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any


def load(name: str) -> Any:
    """Import a module of the release."""
    return importlib.import_module(f"pgha.{name}")


def report(directory: Path, own: str) -> dict[str, Any]:
    """Return the report of a cluster manager with two healthy members."""
    model, members = load("model.manager"), {}
    for name in ("primary", "n2"):
        standby = (directory / name / "standby.signal").exists()
        state = model.Membership("maintenance" if (directory / f"{name}.paused").exists() else "online")
        members[name] = model.Member(
            name, state, True, not standby, True, model.Admission.VERIFIED, model.Commits.ALL, streaming=standby
        )
    found = load("model.report").ManagerReport(members[own], True, True, members=tuple(members.values()))
    return {"report": found.as_data()}


def main(directory: Path, name: str, arguments: list[str]) -> int:
    """Point the code at the directory, and run it."""
    sys.path[0] = str(directory / "code/current")
    channel, config, service = load("control.channel"), load("node.config"), load("control.service")
    settings, node = channel.Settings.load(directory / f"{name}.control"), directory / f"{name}.node"
    channel.Settings.load = lambda: settings
    load("control.jobs").DIRECTORY = directory / f"{name}.jobs"
    load("control.operations").LOCK, config.SWITCHOVER = directory / f"{name}.lock", directory / f"{name}.switching"
    if arguments[:1] != ["switchover"]:
        load("stacks.managers").look = lambda *_arguments: (report(directory, name), None, None)
    if arguments:
        return load("node.cli").main(arguments, node, directory / "state.json")

    def hand_over(switchover: Any) -> None:
        with switchover.poolers.checked().paused():
            switchover.report(f"paused by {os.getpid()}")
            load("common.wait").wait_until(lambda: not (directory / "hold").exists(), time.monotonic() + 60, "", 0.05)
            for action, data in (("stop", switchover.primary), ("promote", switchover.target)):
                program = f"{settings.facts['postgres']['bin_directory']}/pg_ctl"
                subprocess.run([program, action, "-D", directory / data], user="postgres", cwd="/", check=True)

    view = SimpleNamespace(primary="n2", candidates=["primary"], role="standby")
    manager = SimpleNamespace(hand_over=hand_over, take_over=lambda _switchover: None, read=lambda: (view, None))
    manager.wait_until_admitted = lambda _standby: None
    load("control.switchover").manager_of, config.load = lambda _node: manager, functools.partial(config.load, node)
    return service.main([])


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2], sys.argv[3:]))

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the state of a systemd unit, and determines whether it runs with the files that are on disk.

If a run is interrupted between changing a file and restarting its daemon, the next run finds the file unchanged and
notifies no handler. Only the timestamps show that a restart is still needed.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..errors import ParseError, PghaError
from ..runner import Runner, output_of

ACTIVE = ("active", "reloading", "refreshing")
START_SECONDS = 300
RESTARTED, RELOADED = "restarted", "reloaded"
PROPERTIES = (
    "LoadState",
    "ActiveState",
    "UnitFileState",
    "NeedDaemonReload",
    "InactiveExitTimestampMonotonic",
    "StateChangeTimestampMonotonic",
)
MICROSECONDS = 1_000_000
SHOW_SECONDS = 30


def properties_of(unit: str, shown: str, names: Iterable[str]) -> dict[str, str]:
    """Return the properties that ``systemctl show`` printed.

    :raises ParseError: a requested property is missing.
    """
    properties = dict(line.split("=", 1) for line in shown.splitlines() if "=" in line)
    if any(name not in properties for name in names):
        raise ParseError("Unit properties are missing", where=f"systemctl show {unit}", said=shown[:200])
    return properties


@dataclass(frozen=True)
class Unit:
    """The current state of a unit. Times are seconds on the monotonic clock, or 0 for never.

    :ivar loaded: systemd has loaded the unit, or its mask.
    :ivar outdated: the unit files have changed on disk since systemd loaded them.
    :ivar started: when it began to start; a daemon reads its files after that.
    :ivar state_changed: when its state last changed, which includes a reload.
    """

    loaded: bool
    active: bool
    enabled: bool
    outdated: bool
    started: float
    state_changed: float

    @classmethod
    def of(cls, unit: str, shown: str) -> Unit:
        """Parse the output of ``systemctl show``."""
        properties = properties_of(unit, shown, PROPERTIES)
        return cls(
            loaded=properties["LoadState"] in ("loaded", "masked"),
            active=properties["ActiveState"] in ACTIVE,
            enabled=properties["UnitFileState"] == "enabled",
            outdated=properties["NeedDaemonReload"] == "yes",
            started=int(properties["InactiveExitTimestampMonotonic"] or 0) / MICROSECONDS,
            state_changed=int(properties["StateChangeTimestampMonotonic"] or 0) / MICROSECONDS,
        )


def show(run: Runner, unit: str, names: Iterable[str]) -> str:
    """Return the output of ``systemctl show`` for some properties of a unit."""
    argv = ["systemctl", "show", f"--property={','.join(names)}", unit]
    failure = f"Could not query the systemd unit {unit.removesuffix('.service')}."
    return output_of(argv, failure, timeout=SHOW_SECONDS, runner=run)


def read_unit(run: Runner, unit: str) -> Unit:
    """Query the current state of a unit."""
    return Unit.of(unit, show(run, unit, PROPERTIES))


def newer_than(since: float, paths: Sequence[str]) -> list[str]:
    """Return the paths that changed after a time on the monotonic clock. For a directory, any file in it counts.

    This uses the ctime, because an unpacked file keeps the mtime from its archive. A ctime in the future is ignored:
    the clock was set back, and the file would count as newer on every run.
    """
    now = time.time()
    then = now - time.monotonic() + since
    return [path for path in paths if any(then < ctime <= now for ctime in _ctimes(Path(path)))]


def _ctimes(path: Path) -> Iterator[float]:
    if path.is_symlink():
        # The link may have been switched to files that are older than the daemon.
        yield path.lstat().st_ctime
    if path.is_dir():
        # Python may write bytecode at any time.
        files = (one for one in path.rglob("*") if one.is_file() and one.parent.name != "__pycache__")
        yield from (one.stat().st_ctime for one in files)
    elif path.exists():
        yield path.stat().st_ctime


def steps_of(unit: Unit, newer: Sequence[str], on_change: str) -> list[str]:
    """Return the systemctl commands that make a daemon active and enabled, with the files that are on disk.

    :param newer: the files that it has not read yet.
    :param on_change: what makes it read them: `RESTARTED` or `RELOADED`.
    """
    steps = []
    if not unit.enabled:
        # This implies a daemon-reload.
        steps.append("enable")
    elif unit.outdated or not unit.loaded or not unit.active:
        # Always reload before a start. On Debian 12, systemd missed a drop-in directory that had just been created,
        # reported no need to reload, and started the unit without it.
        steps.append("daemon-reload")
    if not unit.active:
        steps.append("start")
    elif newer:
        steps.append("reload" if on_change == RELOADED else "restart")
    return steps


def managed_steps_of(unit: Unit, newer: Sequence[str], on_change: str) -> list[str]:
    """As :func:`steps_of`, for a daemon that only the cluster manager may start."""
    steps = ["disable"] if unit.enabled else ["daemon-reload"] if unit.outdated or not unit.loaded else []
    if unit.active and newer:
        steps.append("reload" if on_change == RELOADED else "restart")
    return steps


def apply_steps(runner: Runner, name: str, steps: list[str]) -> None:
    """Run systemctl commands on a unit."""
    hint = f"check `journalctl -u {name} -n 50`, then run this again"
    for step in steps:
        argv = ["systemctl", step, *([] if step == "daemon-reload" else [name])]
        output_of(argv, f"systemctl {step} failed for {name}.", timeout=START_SECONDS, runner=runner, next_step=hint)
    if {"start", "restart", "reload"} & set(steps) and not read_unit(runner, name).active:
        raise PghaError(f"{name} exited immediately after it was started.", next_step=hint)


def transient(command: Sequence[str], *options: str) -> list[str]:
    """Return the command that starts another as a transient service, outside the caller's unit and sandbox."""
    # systemd expands variables in a command line.
    return ["systemd-run", "--quiet", "--collect", *options, "--", *(word.replace("$", "$$") for word in command)]

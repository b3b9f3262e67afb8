# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watchdog fencing with diskless sbd: the state of a node, its verdict, and when Pacemaker may rely on it.

Pacemaker does not verify this kind of fencing. It waits, and then assumes that the lost node has reset itself. So a
node on which sbd does not work is worse than one without any fencing.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from ..common.calls import Result, reads
from ..common.runner import Runner, run
from ..common.system.systemd import newer_than, read_unit
from ..common.verdict import Verdict, judge, safe, unknown, unsafe
from .properties import effective, milliseconds

CONFIG = Path("/etc/default/sbd")
PID_FILE = Path("/run/sbd.pid")
FACTOR = 2
"""Pacemaker waits for this many times sbd's timeout, as the manual of sbd recommends."""
ACTIVATE = "run rolling_restart.yml -e pgha_restart=corosync, and then deploy.yml"


@dataclass(frozen=True)
class Watchdog:
    """sbd on one node.

    :ivar device: the watchdog that it has open; empty if it is not running or has none.
    :ivar timeout: the timeout in its configuration file, in seconds.
    :ivar current: sbd and Pacemaker were both started after the last change of that file.
    :ivar enabled: it starts with Corosync.
    """

    device: str = ""
    timeout: int = 0
    current: bool = False
    enabled: bool = False


def open_device(pid_file: Path = PID_FILE, proc: Path = Path("/proc")) -> str:
    """Return the watchdog device that the process in a PID file has open."""
    with contextlib.suppress(OSError, ValueError):
        for link in (proc / str(int(pid_file.read_text(encoding="ascii"))) / "fd").iterdir():
            with contextlib.suppress(OSError):
                if (target := str(link.readlink())).startswith("/dev/watchdog"):
                    return target
    return ""


def read(runner: Runner, config: Path = CONFIG) -> Watchdog:
    """Read the state of sbd on this node."""
    if not config.exists():
        return Watchdog()
    settings = dict(line.partition("=")[::2] for line in config.read_text(encoding="utf-8").splitlines())
    timeout = settings.get("SBD_WATCHDOG_TIMEOUT", "")
    sbd, pacemaker = (read_unit(runner, name) for name in ("sbd.service", "pacemaker.service"))
    current = all(unit.active and not newer_than(unit.started, [str(config)]) for unit in (sbd, pacemaker))
    return Watchdog(open_device(), int(timeout) if timeout.isdecimal() else 0, current, sbd.enabled)


def assumed_after(properties: Mapping[str, str]) -> int:
    """Return after how many seconds Pacemaker assumes that a lost node has reset itself; 0 if it never does."""
    return round(milliseconds(effective(properties).get("stonith-watchdog-timeout", ""), 0) / 1000)


def safe_wait(nodes: Sequence[Watchdog], present: int) -> int:
    """Return the value for ``stonith-watchdog-timeout``; 0 until sbd runs on every node.

    :param present: its value now. It is not lowered while a node may still run with a longer timeout.
    """
    wanted = FACTOR * max(node.timeout for node in nodes)
    if all(node.device and node.current for node in nodes):
        return wanted
    return max(wanted, present) if present else 0


@reads
def report() -> Result:
    """Return the state of sbd as ``watchdog``, for :func:`decide_wait`. A node without sbd is no failure."""
    return {"watchdog": asdict(read(run, CONFIG))}


@reads
def decide_wait(nodes: Sequence[Watchdog], properties: Sequence[Mapping[str, str]]) -> Result:
    """Return the ``seconds`` of :func:`safe_wait`, given the cluster properties as each node reports them."""
    return {"seconds": safe_wait(nodes, max(map(assumed_after, properties), default=0))}


def verdict(name: str, watchdog: Watchdog, properties: Mapping[str, str] | None) -> Verdict:
    """Judge the watchdog of a node.

    :param properties: those of the cluster; None if Pacemaker is not running on the node.
    """
    if properties is None:
        return judge([unknown("watchdog_unknown", f"Pacemaker is not running on {name}, so neither is sbd")])
    wait = assumed_after(properties)
    if not wait:
        return judge([unknown("watchdog_pending", f"watchdog fencing is not in effect yet: {ACTIVATE}")])
    assumed = f"Pacemaker assumes that {name} has reset itself {wait} s after it is lost"
    if not watchdog.device or not watchdog.enabled:
        fault = "does not start at boot" if watchdog.device else "is not running there or has no watchdog open"
        return judge([unsafe("watchdog_missing", f"{assumed}, but sbd {fault}: run deploy.yml and reboot {name}")])
    if wait < FACTOR * watchdog.timeout:
        text = f"{assumed}, which is less than twice sbd's timeout of {watchdog.timeout} s: run deploy.yml"
        return judge([unsafe("watchdog_too_slow", text)])
    if not watchdog.current:
        return judge([unknown("watchdog_outdated", f"sbd on {name} runs with older settings: {ACTIVATE}")])
    return judge([safe("watchdog_armed", f"sbd has armed {watchdog.device} on {name} with {watchdog.timeout} s")])

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs fence agents: status queries, power switching, and the fence test."""

from __future__ import annotations

import contextlib
import math
import re
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Completed, Runner, output_of
from ..common.wait import wait_until
from .check import DeviceStatus, addressed, stays_off
from .device import SCSI_AGENT, off_means_no_power

QUERY_SECONDS = 20.0
SWITCH_SECONDS = 60.0
POLL_SECONDS = 0.2
# These fence agents default to lanplus; fence_ipmilan does not.
_LANPLUS = frozenset({"fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_ipmilanplus"})
# Exit statuses of the status action; any other is an error.
_POWER = {0: "on", 2: "off"}
_TIMEOUTS = ("login_timeout", "power_timeout", "shell_timeout")
MAY_BE_SUSPENDED = (
    "the machine was reported as off before it was fenced, so it may be suspended. Do not resume it: "
    "power it off in the hypervisor, which discards its memory, and then boot it"
)


def _last(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip() and "Deprecat" not in line]
    return lines[-1] if lines else "no answer"


def agent_params(params: Mapping[str, str]) -> dict[str, str]:
    """Return the fence agent's own parameters, without Pacemaker's."""
    return {key: value for key, value in params.items() if not key.startswith("pcmk_")}


def guid(agent: str, params: Mapping[str, str], runner: Runner) -> str:
    """Return the system GUID that a BMC reports; empty if it reports none."""
    program = params.get("ipmitool_path")
    if not program:
        return ""
    lanplus = params.get("lanplus", "1" if agent in _LANPLUS else "0")
    argv = [program, "-I", "lanplus" if lanplus in ("", "1") else "lan", "-H", params.get("ip", "")]
    for option, key in (("-p", "ipport"), ("-C", "cipher"), ("-U", "username"), ("-L", "privlvl")):
        if params.get(key):
            argv += [option, params[key]]
    try:
        done = runner([*argv, "mc", "guid"], timeout=QUERY_SECONDS)
    except PghaError:
        # The BMC has just reported its power state. A missing GUID leaves it unverified, and is not an error.
        return ""
    found = re.search(r"System GUID\s*:\s*([0-9A-Fa-f-]{36})", done.stdout)
    return found.group(1) if done.rc == 0 and found else ""


def names(agent: str, params: Mapping[str, str], runner: Runner) -> frozenset[str]:
    """Return the names that a multi-plug device has for our plug; empty if it has none."""
    plug = params.get("plug") or params.get("port")
    if not plug:
        return frozenset()
    try:
        done = _run(agent, params, "list", runner, QUERY_SECONDS)
    except PghaError:
        return frozenset()
    separator = params.get("separator", ",")
    rows = [[cell.strip() for cell in line.split(separator)] for line in done.stdout.splitlines()]
    found = {cell for row in rows if row[0] == plug for cell in row[:2] if cell}
    return frozenset(found) if done.rc == 0 else frozenset()


def _timeouts(params: Mapping[str, str], seconds: float) -> dict[str, str]:
    """Lift the fence agent's own limits, as Pacemaker does: by default it gives up on a request after 3 seconds."""
    if "disable_timeout" in params:
        return {}
    if params.keys().isdisjoint(_TIMEOUTS):
        return {"disable_timeout": "1"}
    # disable_timeout would also override the limits that the inventory sets.
    return dict.fromkeys(_TIMEOUTS, str(math.ceil(seconds)))


def _run(agent: str, params: Mapping[str, str], action: str, runner: Runner, seconds: float) -> Completed:
    """Run a fence agent. Its parameters go through standard input, so none of them is on a command line."""
    given = sorted((_timeouts(params, seconds) | agent_params(params)).items())
    stdin = "".join(f"{key}={value}\n" for key, value in [*given, ("action", action)])
    return runner([f"/usr/sbin/{agent}"], timeout=seconds, stdin=stdin)


def query_status(agent: str, params: Mapping[str, str], runner: Runner) -> DeviceStatus:
    """Query a device's power state and identity."""
    began = time.monotonic()
    try:
        done = _run(agent, params, "status", runner, QUERY_SECONDS)
    except PghaError as timeout_error:
        return DeviceStatus("", timeout_error.message, time.monotonic() - began, "")
    seconds = time.monotonic() - began
    state = _POWER.get(done.rc, "")
    if not state:
        return DeviceStatus("", _last(done.stderr or done.stdout), seconds, "")
    if agent == SCSI_AGENT:
        return DeviceStatus(state, "", seconds, "", disk=True)
    identity = guid(agent, params, runner)
    return DeviceStatus(state, "", seconds, identity, frozenset() if identity else names(agent, params, runner))


def switch(agent: str, params: Mapping[str, str], action: str, runner: Runner, timeout: float) -> str:
    """Switch the power ``on`` or ``off``; return the error message, or an empty string on success."""
    done = _run(agent, params, action, runner, timeout)
    return "" if done.rc == 0 else _last(done.stderr or done.stdout)


def switch_without_resuming(
    agent: str, params: Mapping[str, str], action: str, runner: Runner, timeout: float, *, marker: Path
) -> str:
    """Like :func:`switch`, but never power on a machine that may be suspended: it would resume as the old primary.

    :param marker: a file that exists while the last power-off has stopped a running machine.
    """
    if off_means_no_power(agent) or not stays_off(params):
        return switch(agent, params, action, runner, timeout)
    if action == "on" and not marker.exists():
        return "" if power(agent, params, runner) == "on" else MAY_BE_SUSPENDED
    if action == "off":
        marker.unlink(missing_ok=True)
    done = _run(agent, params, action, runner, timeout)
    if done.rc != 0:
        return _last(done.stderr or done.stdout)
    # Fencing has succeeded even if the marker cannot be written; the node then stays off.
    with contextlib.suppress(OSError):
        # For a machine that it did not have to stop, the fence agent prints "Already OFF".
        if "Powered OFF" in done.stdout:
            marker.touch()
        else:
            marker.unlink(missing_ok=True)
    return ""


def power(agent: str, params: Mapping[str, str], runner: Runner, timeout: float = QUERY_SECONDS) -> str:
    """Return the power state, ``on`` or ``off``; empty if the device reports neither."""
    return _POWER.get(_run(agent, params, "status", runner, timeout).rc, "")


def power_cycle(target: str, runner: Runner, timeout: float) -> None:
    """Fence a node through Pacemaker."""
    argv = ["stonith_admin", "--reboot", target, f"--timeout={int(timeout)}"]
    output_of(argv, f"The cluster could not fence {target}.", timeout=timeout + 10, runner=runner)


def _must_switch(agent: str, params: Mapping[str, str], action: str, runner: Runner) -> None:
    error = switch(agent, params, action, runner, SWITCH_SECONDS)
    if error:
        raise PghaError(f"The fence device could not switch the power {action}.", ran=[agent], said=error)


def _addressed(device: Mapping[str, Any]) -> dict[str, str]:
    return addressed({key: str(value) for key, value in device["params"].items()}, device["server"])


def power_on_after_test(devices: Sequence[Mapping[str, Any]], runner: Runner) -> None:
    """Power on what Pacemaker leaves off. The node was a running member just before, so it is not suspended."""
    for device in devices:
        params = _addressed(device)
        if (
            device["agent"] != SCSI_AGENT
            and stays_off(params)
            and query_status(device["agent"], params, runner).power == "off"
        ):
            _must_switch(device["agent"], params, "on", runner)


def _level(devices: Sequence[Mapping[str, Any]], runner: Runner) -> None:
    """Switch all devices of a level off, verify, and switch them on: one of two power supplies keeps a node up."""
    parts = [(one["agent"], _addressed(one)) for one in devices]

    def off() -> bool:
        return all(power(agent, params, runner) == "off" for agent, params in parts)

    try:
        for agent, params in parts:
            _must_switch(agent, params, "off", runner)
        deadline = time.monotonic() + SWITCH_SECONDS
        wait_until(off, deadline, f"the fence devices of {devices[0]['server']} report off", POLL_SECONDS)
    finally:
        # Whatever was switched off is switched on again, also when another device has failed.
        for agent, params in parts:
            _must_switch(agent, params, "on", runner)


def power_cycle_directly(devices: Sequence[Mapping[str, Any]], runner: Runner) -> None:
    """Fence a node by running its fence agents directly, using the lowest level that works."""
    failures: list[str] = []
    for number in sorted({int(one["level"]) for one in devices}):
        try:
            _level([one for one in devices if int(one["level"]) == number], runner)
        except PghaError as failed:
            failures.append(f"level {number}: {failed.message} {failed.said or ''}".strip())
        else:
            return
    raise PghaError("No fencing level could switch the power.", said="; ".join(failures))

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the other nodes' fence devices from one node."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..agent.control import gateway as agent
from ..common.runner import Runner
from ..common.verdict import Reason, judge
from ..fencing import gateway
from ..fencing.check import DeviceVerdict, Target, addressed, combine, fingerprint, stays_off, verdict
from ..fencing.device import off_means_no_power
from ..fencing.properties import milliseconds
from ..fencing.race import race
from ..pacemaker import parse
from ..pacemaker import state as pacemaker
from .fencing_state import Cluster, of_agent, of_pacemaker


def _race(run: Runner, answering: list[tuple[dict[str, Any], dict[str, str], float]], cluster: Cluster) -> list[Reason]:
    """Compare the response time of the first working fencing level with the fence delay.

    :param answering: device, parameters and the seconds of a status request, by level.
    """
    if len(cluster.servers) != 2:
        # Only one partition can have quorum.
        return []
    delay = milliseconds(cluster.properties.get("priority-fencing-delay", ""), 0) / 1000
    level = [answer for answer in answering if answer[0]["level"] == answering[0][0]["level"]]
    if not race({device["name"]: seconds for device, _params, seconds in level}, delay):
        return []
    # One slow answer may be this node's own load.
    best = {
        device["name"]: min(seconds, gateway.query_status(device["agent"], params, run).seconds)
        for device, params, seconds in level
    }
    return race(best, delay)


def _server(run: Runner, devices: list[dict[str, Any]], target: Target, cluster: Cluster) -> dict[str, Any]:
    """Query all fence devices of one node."""
    views, powers, answering, seconds = [], [], [], 0.0
    # A test tries each level until one succeeds, so with several devices it proves none in particular.
    mark = ""
    for device in sorted(devices, key=lambda one: int(one["level"])):
        params = addressed({key: str(value) for key, value in device["params"].items()}, target.name)
        # A default that a later release adds must not invalidate the test.
        chosen = {key: value for key, value in params.items() if key not in device.get("defaulted", ())}
        mark = fingerprint(device["agent"], chosen, target.hardware) if len(devices) == 1 else ""
        status = gateway.query_status(device["agent"], params, run)
        current = replace(
            target,
            configured=cluster.has(device["name"]),
            start=cluster.start(device["name"]),
            may_be_suspended=stays_off(params) and not off_means_no_power(device["agent"]),
        )
        result = verdict(current, status, cluster.properties, mark, params.get("pcmk_reboot_timeout", ""))
        views.append(DeviceVerdict(device["name"], int(device["level"]), result))
        powers.append(status.power)
        seconds = max(seconds, status.seconds)
        # A SCSI reservation has no race: a node that has lost its key cannot remove the other one's.
        if status.power and not status.disk:
            answering.append((device, params, status.seconds))
    combined = judge([*combine(views).reasons, *_race(run, answering, cluster)])
    answered = next((power for power in powers if power), "")
    return {**combined.as_result(), "power": answered, "seconds": round(seconds, 2), "fingerprint": mark}


def by_pacemaker(observed: pacemaker.Observed | None) -> Cluster | None:
    """Convert Pacemaker's state; None if it is not running."""
    if observed is None:
        return None
    attributes, properties = parse.parse_attributes(observed.cib), parse.parse_properties(observed.cib)
    return of_pacemaker(observed.monitor, attributes, properties)


def ask(manager: str, run: Runner) -> Cluster | None:
    """Query the cluster manager, ``pacemaker`` or ``agent``; None if it is not running."""
    return of_agent(agent.look(run)) if manager == "agent" else by_pacemaker(pacemaker.read_state(run))


def look(run: Runner, devices: list[dict[str, Any]], own: str, cluster: Cluster | None) -> dict[str, Any]:
    """Query the other nodes' fence devices and compare with the cluster's view; empty if no cluster is running.

    :param own: the name of this node.
    """
    if cluster is None:
        return {}
    found: dict[str, Any] = {}
    for name in sorted({device["server"] for device in devices} - {own}):
        mine = [device for device in devices if device["server"] == name]
        found[name] = _server(run, mine, cluster.target(name, own), cluster)
    return found

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server can say of the others' fence devices.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..agent.control import gateway as agent
from ..common.runner import Runner
from ..common.verdict import Reason, judge
from ..fencing import gateway
from ..fencing.check import Target, View, addressed, combine, fingerprint, stays_off, verdict
from ..fencing.device import off_means_no_power
from ..fencing.properties import milliseconds
from ..fencing.race import race
from ..pacemaker import parse
from ..pacemaker import state as pacemaker
from .fencing_state import Cluster, of_agent, of_pacemaker


def _race(run: Runner, answering: list[tuple[dict[str, Any], dict[str, str], float]], cluster: Cluster) -> list[Reason]:
    """Judge the first level that answers against the fence delay.

    :param answering: device, parameters and the seconds of a status request, by level.
    """
    if len(cluster.servers) != 2:
        # Only one partition can have quorum.
        return []
    delay = milliseconds(cluster.properties.get("priority-fencing-delay", ""), 0) / 1000
    level = [one for one in answering if one[0]["level"] == answering[0][0]["level"]]
    if not race({device["name"]: seconds for device, _params, seconds in level}, delay):
        return []
    # One slow answer may be this node's own load.
    best = {
        device["name"]: min(seconds, gateway.ask(device["agent"], params, run).seconds)
        for device, params, seconds in level
    }
    return race(best, delay)


def _server(run: Runner, devices: list[dict[str, Any]], target: Target, cluster: Cluster) -> dict[str, Any]:
    """Ask all devices of one server."""
    views, powers, answering, seconds = [], [], [], 0.0
    # A test goes through all levels until one succeeds: with several devices it does not prove a single one.
    mark = ""
    for device in sorted(devices, key=lambda one: int(one["level"])):
        params = addressed({key: str(value) for key, value in device["params"].items()}, target.name)
        # A new default of a later release does not void the test.
        chosen = {key: value for key, value in params.items() if key not in device.get("defaulted", ())}
        mark = fingerprint(device["agent"], chosen, target.hardware) if len(devices) == 1 else ""
        asked = gateway.ask(device["agent"], params, run)
        judged = replace(
            target,
            configured=cluster.has(device["name"]),
            start=cluster.start(device["name"]),
            may_be_suspended=stays_off(params) and not off_means_no_power(device["agent"]),
        )
        said = verdict(judged, asked, cluster.properties, mark, params.get("pcmk_reboot_timeout", ""))
        views.append(View(device["name"], int(device["level"]), said))
        powers.append(asked.power)
        seconds = max(seconds, asked.seconds)
        # A SCSI reservation has no race: a node that has lost its key cannot remove the other one's.
        if asked.power and not asked.disk:
            answering.append((device, params, asked.seconds))
    combined = judge([*combine(views).reasons, *_race(run, answering, cluster)])
    answered = next((power for power in powers if power), "")
    return {**combined.as_result(), "power": answered, "seconds": round(seconds, 2), "fingerprint": mark}


def by_pacemaker(observed: pacemaker.Observed | None) -> Cluster | None:
    """Return the cluster as pacemaker has just told it; nothing where it does not run."""
    if observed is None:
        return None
    attributes, properties = parse.parse_attributes(observed.cib), parse.parse_properties(observed.cib)
    return of_pacemaker(observed.monitor, attributes, properties)


def by_agent(view: Mapping[str, Any]) -> Cluster | None:
    """Return the cluster as the failover agent has just told it; nothing where it does not run."""
    return of_agent(view) if view["cluster_running"] else None


def ask(manager: str, run: Runner) -> Cluster | None:
    """Ask the one who decides, ``pacemaker`` or ``agent``; nothing where it does not run."""
    return by_agent(agent.look(run)) if manager == "agent" else by_pacemaker(pacemaker.look(run))


def look(run: Runner, devices: list[dict[str, Any]], own: str, cluster: Cluster | None) -> dict[str, Any]:
    """Ask the devices of the other servers, and compare with what the cluster says; nothing where it does not run.

    :param own: name of this server.
    """
    if cluster is None:
        return {}
    found: dict[str, Any] = {}
    for name in sorted({device["server"] for device in devices} - {own}):
        mine = [device for device in devices if device["server"] == name]
        found[name] = _server(run, mine, cluster.target(name, own), cluster)
    return found

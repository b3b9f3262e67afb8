# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the Pacemaker cluster as one node reports it, with the same keys whether or not it is running."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from shutil import which
from typing import Any

from ..common.errors import ParseError
from ..common.runner import Runner
from ..common.system.hardware import hardware
from ..corosync.parse import node_ids
from . import cib, parse
from .gateway import Gateway
from .maintenance import window_end
from .model import Monitor


def configured_nodes(place: Path = Path("/etc/corosync/corosync.conf")) -> dict[str, int]:
    """Return the node IDs in this node's corosync.conf."""
    try:
        return node_ids(place.read_text(encoding="utf-8"))
    except OSError:
        return {}


def resources_of(root: ET.Element) -> list[str]:
    """Return the names of all primitives of a configuration."""
    return sorted(one.get("id", "") for one in cib.configuration(root).iter("primitive"))


def configured_resources(place: Path = Path("/var/lib/pacemaker/cib/cib.xml")) -> list[str]:
    """Return the primitives in this node's CIB on disk; empty if it has none."""
    try:
        return resources_of(cib.read(place.read_text(encoding="utf-8")))
    except (OSError, ParseError):
        return []


@dataclass(frozen=True)
class Observed:
    """A running cluster, as Pacemaker's tools report it.

    :ivar cib: its configuration and status.
    """

    monitor: Monitor
    cib: ET.Element
    votes: dict[str, int]


def observe(gateway: Gateway) -> Observed | None:
    """Query the cluster; None if it is not running."""
    text = gateway.monitor()
    if text is None:
        return None
    return Observed(parse.parse_monitor(text), cib.read(gateway.query_cib()), gateway.votes())


def read_state(run: Runner) -> Observed | None:
    """Query the cluster; None if it is not running or Pacemaker is not installed."""
    return observe(Gateway(run)) if which("crm_mon") else None


def _reported(observed: Observed) -> dict[str, Any]:
    monitor, root = observed.monitor, observed.cib
    attributes, off = parse.parse_attributes(root), parse.parse_off(root)
    nodes = []
    for node in monitor.nodes:
        permanent, transient = attributes.get(node.name, ({}, {}))
        # Without fencing, Pacemaker reports a lost node as clean, although it may still accept writes.
        unclean = node.unclean or not (node.online or node.pending or node.name in off)
        nodes.append(replace(node, unclean=unclean, attributes=permanent, transient=transient))
    return {
        "cluster_running": True,
        "dc": monitor.dc,
        "with_quorum": monitor.with_quorum,
        "nodes": [asdict(node) for node in nodes],
        "node_attributes": {node.name: {**node.attributes, **node.transient} for node in nodes},
        "promoted": sorted(monitor.promoted),
        "votes": observed.votes,
        "resources": [asdict(resource) for resource in monitor.resources],
        "failures": [asdict(failure) for failure in monitor.failures],
        "fencing": [asdict(event) for event in monitor.fencing],
        "unfencing": [asdict(event) for event in monitor.unfencing],
        "constraints": [asdict(constraint) for constraint in parse.parse_constraints(root)],
        "properties": parse.parse_properties(root),
        "window": window_end(root, datetime.now(UTC)),
        "configured_resources": resources_of(root),
    }


_NOTHING = Observed(Monitor("", False, (), (), (), ()), cib.read("<cib><configuration/></cib>"), {})
STOPPED: dict[str, Any] = {**_reported(_NOTHING), "cluster_running": False, "hardware": "", "configured_nodes": {}}


def as_result(observed: Observed | None) -> dict[str, Any]:
    """Return the state as plain data for a module's result."""
    cluster = _reported(observed) if observed else {**STOPPED, "configured_resources": configured_resources()}
    return {**cluster, "hardware": hardware(), "configured_nodes": configured_nodes()}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server says of its pacemaker cluster, in one shape for every situation.

This module util is private to the collection.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from shutil import which
from typing import Any

from ..common.errors import ParseError
from ..common.hardware import hardware
from ..common.runner import Runner
from ..corosync.parse import node_ids
from . import cib, parse
from .gateway import Gateway
from .model import Monitor
from .switchover_steps import window_end

STOPPED: dict[str, Any] = {
    "cluster_running": False,
    "dc": "",
    "with_quorum": False,
    "nodes": [],
    "node_attributes": {},
    "promoted": [],
    "votes": {},
    "resources": [],
    "failures": [],
    "fencing": [],
    "unfencing": [],
    "constraints": [],
    "properties": {},
    "hardware": "",
    "window": "",
    "configured_nodes": {},
    "configured_resources": [],
}


def configured_nodes(place: Path = Path("/etc/corosync/corosync.conf")) -> dict[str, int]:
    """Return the numbers that corosync's file on this server gives to the servers of the cluster."""
    try:
        return node_ids(place.read_text(encoding="utf-8"))
    except OSError:
        return {}


def resources_of(root: ET.Element) -> list[str]:
    """Return the names of all primitives of a configuration."""
    return sorted(one.get("id", "") for one in cib.configuration(root).iter("primitive"))


def configured_resources(place: Path = Path("/var/lib/pacemaker/cib/cib.xml")) -> list[str]:
    """Return what the cluster is going to run when it starts on this server; nothing where it has no configuration."""
    try:
        return resources_of(cib.read(place.read_text(encoding="utf-8")))
    except (OSError, ParseError):
        return []


def stopped() -> dict[str, Any]:
    """Return what there is to say where no cluster runs."""
    known = {"configured_nodes": configured_nodes(), "configured_resources": configured_resources()}
    return {**STOPPED, "hardware": hardware(), **known}


@dataclass(frozen=True)
class Observed:
    """A cluster that runs, by its tools' answers.

    :ivar cib: its configuration and status.
    """

    monitor: Monitor
    cib: ET.Element
    votes: dict[str, int]


def observe(gateway: Gateway) -> Observed | None:
    """Ask; nothing where no cluster runs."""
    text = gateway.monitor()
    if text is None:
        return None
    return Observed(parse.parse_monitor(text), cib.read(gateway.query_cib()), gateway.votes())


def look(run: Runner) -> Observed | None:
    """Ask; a server that nothing is installed on yet runs no cluster."""
    return observe(Gateway(run)) if which("crm_mon") else None


def described(observed: Observed | None) -> dict[str, Any]:
    """Return it as data."""
    if observed is None:
        return stopped()
    monitor, root = observed.monitor, observed.cib
    attributes, off = parse.parse_attributes(root), parse.parse_off(root)
    nodes = []
    for node in monitor.nodes:
        lasting, transient = attributes.get(node.name, ({}, {}))
        # Without fencing pacemaker calls a lost server clean: it has no device to ask, and that server may take writes.
        unclean = node.unclean or not (node.online or node.pending or node.name in off)
        nodes.append(replace(node, unclean=unclean, attributes=lasting, transient=transient))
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
        "hardware": hardware(),
        "window": window_end(root, datetime.now(UTC)),
        "configured_nodes": configured_nodes(),
        "configured_resources": resources_of(root),
    }

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CIB change for a forced promotion: one node has the latest data, and no other node does.

A lost node returns with its own copy of the CIB, which may mark its data as the latest, and which wins if it has more
changes. So ``admin_epoch`` is raised above that of every other copy.

Pure: takes the CIB and returns the change.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET

from ..common.errors import PghaError
from .cib import configuration, read, write

DATA_STATUS, LATEST, DISCONNECTED = "data-status", "LATEST", "DISCONNECT"
READY = "pgha-data"
RANK = "pgha-rank"
"""The ``admin_epoch`` of a node's last forced promotion."""
ADMIN_EPOCH_STEP = 1000
"""The increment for a forced promotion. Release 0.2.0 also adds one whenever the primary loses a standby."""


def raise_admin_epoch(cib: ET.Element) -> ET.Element:
    """Return the root of a change that makes this copy of the CIB win over every other one."""
    return ET.Element("cib", {"admin_epoch": str(int(cib.get("admin_epoch", "0")) + ADMIN_EPOCH_STEP)})


def promotion_change(text: str, resource: str, node: str) -> str:
    """Return the change as one XML document for `cibadmin --modify`; empty if nothing has to change.

    :param text: the CIB.
    :param resource: the PostgreSQL primitive.
    :param node: the node to promote.
    :raises PghaError: the node is not in the CIB.
    """
    cib, record = read(text), f"{resource}-{DATA_STATUS}"
    servers = {one.get("uname", ""): one for one in configuration(cib).iterfind("nodes/node")}
    if node not in servers:
        raise PghaError(f"The CIB has no node {node}.", said=f"its nodes: {', '.join(servers) or 'none'}")
    change = raise_admin_epoch(cib)
    nodes = ET.SubElement(ET.SubElement(change, "configuration"), "nodes")
    differs = False
    for name, known in servers.items():
        wanted = (
            {READY: "ready", record: LATEST, RANK: change.get("admin_epoch", "")}
            if name == node
            else {record: DISCONNECTED}
        )
        number = known.get("id", "")
        # Reuse existing IDs, or cibadmin would add a second attribute with the same name.
        kept = next(known.iterfind("instance_attributes"), ET.Element("none"))
        pairs = {one.get("name"): one for one in kept.iterfind("nvpair")}
        set_id = kept.get("id", f"nodes-{number}")
        entry = ET.SubElement(ET.SubElement(nodes, "node", {"id": number}), "instance_attributes", {"id": set_id})
        for key, value in wanted.items():
            pair = pairs.get(key, ET.Element("none"))
            differs = differs or (pair.get("value") != value and key != RANK)
            ET.SubElement(entry, "nvpair", {"id": pair.get("id", f"{set_id}-{key}"), "name": key, "value": value})
    return write(change) if differs else ""

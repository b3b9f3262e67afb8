# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CIB change that keeps a returning node's disk from being promoted before it has resynced.

The operator has forced the promotion of another node. The lost node returns with its own copy of the CIB, in which only
its disk may be promoted, and which wins if it has more changes. The service would move back and lose every commit
since. So this node's ``admin_epoch`` is raised above that of every other copy, and the constraint of DRBD's fence-peer
handler is added under the handler's own IDs, so that the unfence handler removes it after the resync.

Pure: takes the CIB and returns the change.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET

from ...pacemaker.cib import canonical, configuration, read, write
from ...pacemaker.forced_promotion import raise_admin_epoch

PREFIX = "drbd-fence-by-handler"


def _constraint(resource: str, clone: str, node: str) -> ET.Element:
    """Return the constraint as `crm-fence-peer.sh` writes it: promotion is banned except on this node.

    It must match exactly: the handler fails on any difference, and DRBD then promotes nothing. The handler writes
    "Master" even with Pacemaker 3.0, which treats it as "Promoted".
    """
    name = f"{PREFIX}-{resource}"
    location = ET.Element("rsc_location", {"rsc": clone, "id": f"{name}-{clone}"})
    rule = ET.SubElement(location, "rule", {"role": "Master", "score": "-INFINITY", "id": f"{name}-rule-{clone}"})
    uname = {"attribute": "#uname", "operation": "ne", "value": node}
    ET.SubElement(rule, "expression", {**uname, "id": f"{name}-expr-{clone}"})
    return location


def allowed_node(cib: ET.Element, resource: str, clone: str) -> str:
    """Return the only node whose disk may be promoted; empty if there is no such constraint."""
    where = f"./constraints/rsc_location[@id='{PREFIX}-{resource}-{clone}']/rule/expression[@attribute='#uname']"
    found = configuration(cib).find(where)
    return "" if found is None else found.get("value", "")


def promotion_change(text: str, resource: str, clone: str, node: str) -> str:
    """Return the change as one XML document for `cibadmin --modify`; empty if nothing has to change.

    :param text: the CIB.
    :param clone: the promotable clone of the resource.
    :param node: the only node that may be promoted.
    """
    cib, wanted = read(text), _constraint(resource, clone, node)
    there = configuration(cib).find(f"constraints/rsc_location[@id='{wanted.get('id')}']")
    if there is not None and canonical(there, keep_ids=True) == canonical(wanted, keep_ids=True):
        return ""
    change = raise_admin_epoch(cib)
    constraints = ET.SubElement(ET.SubElement(change, "configuration"), "constraints")
    constraints.append(wanted)
    return write(change)

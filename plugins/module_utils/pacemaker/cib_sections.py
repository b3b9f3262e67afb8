# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the CIB that only a configuration change alters, for the deploy record.

Pure.
"""

from __future__ import annotations

import xml.etree.ElementTree as ET

QUERY = ("cibadmin", "--query")
VOLATILE_PROPERTY = "last-lrm-refresh"
"""Pacemaker updates this property at every resource cleanup."""


def stable_sections(cib: str) -> dict[str, bytes]:
    """Return each section of the configuration, except ``nodes``, which changes with every failover.

    Text that is not XML is returned as one section, so that it counts as a difference.
    """
    try:
        sections = [*ET.fromstring(cib).iterfind("configuration/*")] if cib else []
    except ET.ParseError:
        return {"configuration": cib.encode()}
    for section in sections:
        for properties in section.iter("cluster_property_set"):
            for volatile in properties.findall(f"nvpair[@name='{VOLATILE_PROPERTY}']"):
                properties.remove(volatile)
        for element in section.iter():
            # A removed element leaves different whitespace behind.
            element.text = element.tail = None
    return {section.tag: ET.tostring(section) for section in sections if section.tag != "nodes"}

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""State left by the default one-node cluster that the corosync package starts at installation.

It must be removed before the real cluster starts, or Pacemaker would reuse that CIB. It is removed only if it provably
belongs to the package: corosync.conf is byte for byte the packaged file, and the CIB has no other node, no resource and
no constraint.

This module util is private to the collection.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from xml.etree import ElementTree

from ..common.errors import ParseError


@dataclass(frozen=True)
class Leftover:
    """The result of the check.

    :ivar package_config: whether corosync.conf is the packaged file.
    :ivar foreign: why the state may belong to a real cluster; empty if it provably belongs to the package.
    """

    package_config: bool
    foreign: str = ""

    @property
    def removable(self) -> bool:
        """Whether both the configuration and the state belong to the package."""
        return self.package_config and not self.foreign


def package_checksum(dpkg_conffiles: str, path: str) -> str:
    """Return dpkg's checksum of a configuration file; empty if it has none."""
    for line in dpkg_conffiles.splitlines():
        parts = line.split()
        if len(parts) >= 2 and parts[0] == path:
            return parts[1]
    return ""


def check_leftover(config: bytes | None, checksum: str, cib: str | None, package_nodes: frozenset[str]) -> Leftover:
    """Decide whether the state on disk is only the package's default one-node cluster."""
    ours = config is not None and bool(checksum) and hashlib.md5(config, usedforsecurity=False).hexdigest() == checksum
    if not ours or cib is None:
        return Leftover(package_config=ours)
    try:
        root = ElementTree.fromstring(cib)
    except ElementTree.ParseError as error:
        raise ParseError("The CIB on disk cannot be read", where=f"cib.xml {error}") from error
    nodes = {node.get("uname", "") for node in root.iterfind("./configuration/nodes/node")}
    unknown = sorted(nodes - package_nodes)
    if unknown:
        return Leftover(ours, f"the CIB contains the nodes {', '.join(unknown)}")
    for section in ("resources", "constraints"):
        if root.find(f"./configuration/{section}/*") is not None:
            return Leftover(ours, f"the CIB contains {section}")
    return Leftover(ours)

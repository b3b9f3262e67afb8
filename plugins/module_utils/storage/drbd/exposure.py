# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps DRBD, which does not encrypt, off the clients' network."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

DANGER = "Without a replication network, DRBD sends every block over the clients' network unencrypted."
WAY_OUT = (
    "add the network replication to pgha_networks and to each node's pgha_addresses: a cable, a VLAN or a WireGuard "
    "tunnel between the nodes (docs/guides/networks.md#drbd). If IPsec protects the public network, or you trust "
    "every host on it, deploy with -e pgha_accept=unencrypted_drbd"
)


def addresses(root: Path = Path("/")) -> list[str]:
    """Return those between which this node replicates. The node of a removed cluster has lost its shared secret."""
    directory = root / "etc/drbd.d"
    common = directory / "global_common.conf"
    if not common.exists() or b"shared-secret" not in common.read_bytes():
        return []
    texts = (path.read_text(encoding="utf-8", errors="replace") for path in sorted(directory.glob("*.res")))
    return [found for text in texts for found in re.findall(r"(?m)^ +address ipv[46] \[?([\da-fA-F.:]+)\]?:\d+;", text)]


def is_new(public: Sequence[str], in_use: Iterable[str]) -> bool:
    """Return whether a deploy would put DRBD on these subnets for the first time. A running cluster must deploy."""
    subnets = [ipaddress.ip_network(subnet) for subnet in public]
    return bool(subnets) and not any(ipaddress.ip_address(found) in subnet for found in in_use for subnet in subnets)

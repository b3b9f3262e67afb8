# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Strict parsing of IP addresses and networks from untrusted input.

:func:`address` and :func:`network` need netaddr, which only the controller has.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable
from typing import Any

try:
    import netaddr

    HAS_NETADDR = True
except ImportError:
    # The check of the inventory reports the missing library before it parses anything.
    HAS_NETADDR = False

CIDR = re.compile(r"[0-9a-fA-F:.]+/[0-9]+")
"""The form that pg_hba.conf and nftables accept. netaddr also reads 10.0.0.0/255.0.0.0, but PostgreSQL does not."""


def address(text: Any) -> netaddr.IPAddress | None:
    """Parse an address; None for anything else."""
    try:
        return netaddr.IPAddress(text, flags=netaddr.INET_PTON) if isinstance(text, str) else None
    except (netaddr.AddrFormatError, ValueError):
        return None


def network(text: Any) -> netaddr.IPNetwork | None:
    """Parse a network in CIDR form; None for anything else, including the blanks and non-ASCII digits netaddr takes."""
    try:
        return netaddr.IPNetwork(text) if isinstance(text, str) and CIDR.fullmatch(text) else None
    except (netaddr.AddrFormatError, ValueError):
        return None


def address_set(networks: Iterable[str]) -> netaddr.IPSet:
    """Return the addresses of valid networks, for set operations."""
    return netaddr.IPSet(networks)


def comparable(text: Any) -> str:
    """Return the canonical spelling of an address, and any other value as a string."""
    try:
        return str(ipaddress.ip_address(str(text)))
    except ValueError:
        return str(text)

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Canonical forms of booleans, keywords, numbers, lists and IP addresses, as YAML and ``-e name=value`` deliver them.

Pure. Each function returns a value that it does not recognise unchanged, so that validation can quote it.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Mapping
from typing import Any

from ansible.module_utils.common.yaml import HAS_YAML, yaml_load
from ansible.module_utils.parsing.convert_bool import boolean as ansible_boolean

if HAS_YAML:
    from yaml import YAMLError

_WITH_MASK = re.compile(r"\[?(?P<address>[0-9a-fA-F:.]+)\]?(?:(?:\s*/\s*|\s+)(?P<mask>[0-9a-fA-F:.]+))?")


def is_empty(value: Any) -> bool:
    """Return whether a value is null or a blank string."""
    return value is None or (isinstance(value, str) and not value.strip())


def text(value: Any) -> Any:
    """Strip a string, and unwrap a list of one."""
    if isinstance(value, list | tuple) and len(value) == 1:
        value = value[0]
    return value.strip() if isinstance(value, str) else value


def keyword(value: Any) -> Any:
    """Strip and lower-case a string."""
    value = text(value)
    return value.lower() if isinstance(value, str) else value


def boolean(value: Any) -> Any:
    """Read every spelling that Ansible accepts as a boolean."""
    try:
        return ansible_boolean(keyword(value)) if isinstance(value, str | int | float) else value
    except TypeError:
        return value


def integer(value: Any) -> Any:
    """Read an integer that was given as a string or a float."""
    found = None if isinstance(value, bool) else re.fullmatch(r"\+?([0-9]{1,18})(\.0*)?", str(text(value)))
    return int(found[1]) if found else value


def structured(value: Any) -> Any:
    """Parse a list or mapping in flow style: ``-e name=[a,b]`` delivers it as a string."""
    if not isinstance(value, str) or not value.lstrip().startswith(("[", "{")):
        return value
    try:
        return yaml_load(str(value))
    except YAMLError:
        return value


def sequence(value: Any) -> list[Any]:
    """Return a list without empty elements. A scalar or a mapping is a list of one, and nested lists are flattened."""
    value = structured(value)
    if isinstance(value, list | tuple):
        return [one for item in value for one in sequence(item)]
    return [] if is_empty(value) else [value]


def words(value: Any) -> list[Any]:
    """Return a list in which strings are also split at commas and blanks."""
    return [
        word
        for item in sequence(value)
        for word in (item.replace(",", " ").split() if isinstance(item, str) else [item])
    ]


def mapping(value: Any, read: Callable[[Any], Any] = lambda one: one) -> Any:
    """Return a mapping with lower-case keys and without null values; ``read`` converts each value."""
    value = structured(value)
    if is_empty(value) or value == []:
        return {}
    if not isinstance(value, Mapping):
        return value
    # Keys that differ only in case stay apart: merging them would drop a value silently.
    distinct = len({keyword(key) for key in value}) == len(value)
    return {keyword(key) if distinct else key: read(one) for key, one in value.items() if one is not None}


def _prefix(ip: ipaddress.IPv4Address | ipaddress.IPv6Address, mask: str) -> int:
    """Return the prefix length of a netmask. Wildcard masks are refused: 0.0.0.0 would turn one host into all."""
    if mask.isdecimal():
        return int(mask)
    bits = f"{type(ip)(mask):b}"
    if "01" in bits or ("1" not in bits and int(ip)):
        raise ValueError(f"{mask} is not a netmask")
    return bits.count("1")


def interface(value: Any) -> ipaddress.IPv4Interface | ipaddress.IPv6Interface | None:
    """Parse an IP address with an optional prefix length or netmask; None for anything else."""
    value = text(value)
    found = _WITH_MASK.fullmatch(value) if isinstance(value, str) else None
    if found is None:
        return None
    try:
        ip = ipaddress.ip_address(found["address"])
        return ipaddress.ip_interface((ip.packed, _prefix(ip, found["mask"]) if found["mask"] else ip.max_prefixlen))
    except ValueError:
        return None


def address(value: Any) -> Any:
    """Return an IP address in canonical form, without a prefix length."""
    found = interface(value)
    return value if found is None else str(found.ip)


def host(value: Any) -> Any:
    """Return one host's address. A network stays as written, because its first address is not what was meant."""
    found = interface(value)
    is_network = found is not None and found.network.num_addresses > 2 and found.ip == found.network.network_address
    return value if is_network else address(value)


def network(value: Any) -> Any:
    """Return a network in CIDR form; a bare address is a network of one host."""
    found = interface(value)
    return value if found is None else str(found.network)


def ip_list(value: Any) -> list[Any]:
    """Split a list of addresses or networks like :func:`words`, but keep ``10.0.0.0 255.0.0.0`` together."""
    parts = [part for item in sequence(value) for part in (item.split(",") if isinstance(item, str) else [item])]
    return [one for part in parts for one in ([part] if interface(part) else words(part))]

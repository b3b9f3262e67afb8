# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the state of a host: installed packages, active services, network configuration and ``/proc`` options.

Each role needs to know whether its packages are installed and its services are running. They usually are, and one query
for all roles is much faster than a task for each.
"""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Mapping, Sequence
from pathlib import PurePath

# Not list-unit-files, which reads every unit file on the host: tens of thousands of system calls for four names.
SHOW_SERVICES = ("systemctl", "show", "--property=Id,UnitFileState", "--type=service,timer", "--state=active")
INSTALLED = re.compile(r"(?:^|\s)installed:(\S+)")


def installed(listed: str) -> list[str]:
    """Return the installed packages in a list of ``status:name``; a removed but unpurged package does not count."""
    return sorted(set(INSTALLED.findall(listed)))


def running(shown: str) -> list[str]:
    """Return the services that are active and enabled.

    :param shown: the output of ``SHOW_SERVICES``, with one paragraph per active unit.
    """
    units = [dict(line.split("=", 1) for line in unit.splitlines() if "=" in line) for unit in shown.split("\n\n")]
    return sorted(unit["Id"] for unit in units if unit.get("UnitFileState") == "enabled")


def network_files(links: Mapping[int, str], shown: str, moving: Sequence[str]) -> list[str]:
    """Return the systemd-networkd files that configure the interfaces of the VIPs.

    :param links: the state files in ``/run/systemd/netif/links``, by interface index.
    :param shown: the output of ``ip -json address show``.
    """
    found = set()
    for link in json.loads(shown or "[]"):
        file = re.search(r"^NETWORK_FILE=(\S+)$", links.get(link.get("ifindex", 0), ""), re.MULTILINE)
        own = [
            ipaddress.ip_interface(f"{one['local']}/{one['prefixlen']}").network
            for one in link.get("addr_info", [])
            if "local" in one
        ]
        if file and any(ipaddress.ip_address(address) in network for address in moving for network in own):
            found.add(PurePath(file[1]).name)
    return sorted(found)


def sees_processes(mounts: str) -> str:
    """Return the GID whose members can see other users' processes; empty if every user can.

    :param mounts: the content of ``/proc/mounts``. See proc(5) for the options ``hidepid`` and ``gid``.
    """
    lines = [line.split() for line in mounts.splitlines()]
    options = next((words[3].split(",") for words in reversed(lines) if words[1:3] == ["/proc", "proc"]), [])
    given = dict(option.partition("=")[::2] for option in options)
    return "" if given.get("hidepid", "off") in ("0", "off") else given.get("gid", "0")

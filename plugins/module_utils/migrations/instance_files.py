# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the local instance from the files of releases up to 0.4.0, which have no key ``instance``.

They stored some of the values, and knew only Debian's layout, from which the others follow.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..postgres.instance import SOCKET_DIRECTORY


def _debian(version: object, cluster: str, socket_directory: str = SOCKET_DIRECTORY) -> dict[str, Any]:
    label = f"{version}-{cluster}"
    return {
        "version": int(str(version)) if str(version).isdecimal() else 0,
        "label": label,
        "bin_directory": f"/usr/lib/postgresql/{version}/bin",
        "config_directory": f"/etc/postgresql/{version}/{cluster}",
        "log_file": f"/var/log/postgresql/postgresql-{label}.log",
        "pid_file": f"{socket_directory}/{label}.pid",
        "unit": f"postgresql@{label}.service",
    }


def _picked(settings: Mapping[str, Any], *keys: str) -> dict[str, Any]:
    return {key: settings[key] for key in keys if key in settings}


def of_agent(settings: Mapping[str, Any]) -> Any:
    """Return ``instance`` of ``agent.json``."""
    if "instance" in settings:
        return settings["instance"]
    stored = _picked(settings, "data_directory", "bin_directory", "socket_directory", "port", "unit")
    version, _, cluster = str(stored.get("unit", "")).removesuffix(".service").partition("@")[2].partition("-")
    debian = _debian(version, cluster, stored.get("socket_directory", SOCKET_DIRECTORY))
    return _picked(debian, "version", "label", "config_directory", "log_file", "pid_file") | stored


def of_node(settings: Mapping[str, Any]) -> Any:
    """Return ``instance`` of ``node.json``."""
    if "instance" in settings:
        return settings["instance"]
    stored = _picked(settings, "data_directory", "config_directory", "socket_directory", "port", "password_file")
    stored |= _picked(settings.get("standby", {}), "bin_directory")
    if not stored.get("config_directory"):
        return stored
    directory = Path(stored["config_directory"])
    return _debian(directory.parent.name, directory.name) | stored


def of_upgrade(places: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the old or the new instance in the journal of a major upgrade."""
    if "cluster" not in places:
        return places
    return _debian(places["version"], places["cluster"]) | dict(places)

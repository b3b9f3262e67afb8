# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters with which a role turns its own arguments into the contents of a file, or the arguments of a task."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ..module_utils.common.text.endpoint import endpoint
from ..module_utils.corosync.render import sections
from ..module_utils.fencing.device import devices_of, primitive
from ..module_utils.inventory.backup.layout import backup_layout
from ..module_utils.inventory.postgresql.instance_rules import layout_problems, limit_lines
from ..module_utils.model.config import Mode
from ..module_utils.model.versions import has
from ..module_utils.patroni.settings import dynamic
from ..module_utils.postgres import session
from ..module_utils.postgres.config import conf_file, hba_file
from ..module_utils.postgres.config.packages import for_version
from ..module_utils.proxy import pgbouncer, restarts
from ..module_utils.proxy.pgpool import pool_passwd
from ..module_utils.vrrp import plan
from ..plugin_utils.filter_errors import filter_errors


def hba_entries(written: Any) -> dict[str, list[str]]:
    """Return the lines for Unix sockets and those for TCP, each in the given order."""
    found = hba_file.entries(written)
    return {
        "local": [str(entry) for entry in found if entry.type == "local"],
        "host": [str(entry) for entry in found if entry.type != "local"],
    }


def user_maps(written: Any, socket_users: Sequence[Mapping[str, Any]]) -> dict[str, list[Any]]:
    """Return the lines of ``postgresql_ident``, and the socket users with their names quoted where needed."""
    return {
        "lines": hba_file.ident_lines(written),
        "socket_users": [{key: hba_file.token(one[key]) for key in ("user", "role")} for one in socket_users],
    }


def session_options(version: str | int) -> str:
    """Return the superuser's PGOPTIONS for this major version, or for every supported one if the version is empty."""
    return session.options(session.pinned(int(version or 0), superuser=True))


def fence_primitives(
    devices: Sequence[dict[str, Any]], directory: str, ipmitool_agents: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the devices with their fence agent parameters, without secrets, sorted by node and level."""
    with filter_errors():
        listed = [primitive(device, directory, ipmitool_agents) for device in devices_of(devices)]
    return sorted(listed, key=lambda one: (one["server"], one["level"], one["name"]))


def patroni_settings(
    chosen: Mapping[str, Any],
    topology: Mapping[str, Any],
    *,
    mode: str,
    tolerance: float,
    rejoin: str,
    postgresql: Mapping[str, Any],
    slots: Sequence[str] = (),
) -> dict[str, Any]:
    """Return Patroni's dynamic configuration."""
    return dynamic(
        chosen,
        mode=Mode(mode),
        tolerance=float(tolerance),
        rewind=rejoin == "rewind",
        postgresql=postgresql,
        clone_slots=[*topology["slots"].values(), *slots],
    )


def vrrp_instances(
    name: str, servers: Sequence[str], addresses: Mapping[str, str], virtual: Mapping[str, Any], first: int
) -> list[dict[str, Any]]:
    """Return the VRRP instances that a node runs."""
    with filter_errors():
        return plan.instances(name, servers, addresses, virtual, int(first))


def problems_of_layout(version: Any, data: Any, wal: Any, roles: Iterable[Any], prefix: Any = "") -> list[str]:
    """Return what is wrong with the arguments of the role ``postgresql``."""
    return list(layout_problems(str(version), str(data), str(wal or ""), list(map(str, roles)), str(prefix)))


def pooling(installed: Sequence[Mapping[str, Any]], settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return PgBouncer's settings for the installed versions, and a warning."""
    return vars(pgbouncer.pooling(installed, settings))


def pooler_restarts(text: str, program: str, before: Mapping[str, str]) -> dict[str, Any]:
    """Return the settings in a pooler's new configuration that need a restart."""
    return vars(restarts.needed(program, before, restarts.settings_in(text)))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        as_filter = filter_errors()
        return {
            "_for_version": for_version,
            "_has": has,
            "_layout_problems": problems_of_layout,
            "_limit_lines": as_filter(limit_lines),
            "_restarts": pooler_restarts,
            "_user_maps": as_filter(user_maps),
            "backup_layout": backup_layout,
            "corosync_sections": as_filter(sections),
            "endpoint": endpoint,
            "fence_primitives": fence_primitives,
            "hba_entries": as_filter(hba_entries),
            "interface_of": as_filter(plan.interface_of),
            "patroni_settings": patroni_settings,
            "pgpass": as_filter(conf_file.render_pgpass),
            "pool_passwd": pool_passwd,
            "pooling": pooling,
            "postgresql_conf": as_filter(conf_file.render_settings),
            "session_options": session_options,
            "vrrp_instances": vrrp_instances,
        }

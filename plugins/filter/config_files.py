# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters for the settings of PostgreSQL, of our sessions and of Corosync."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.common.text.endpoint import endpoint
from ..module_utils.corosync.render import sections
from ..module_utils.inventory.postgresql.process_limits import limit_lines
from ..module_utils.postgres import session
from ..module_utils.postgres.config import conf_file, hba_file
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


def session_options(version: str | int, superuser: bool = True, password: bool = False) -> str:
    """Return the value of PGOPTIONS for this major version, or for every supported one if the version is empty."""
    settings = session.pinned(int(version or 0), superuser=superuser)
    return session.options(settings | (session.PASSWORD if password else {}))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        as_filter = filter_errors()
        return {
            "_user_maps": as_filter(user_maps),
            "_limit_lines": as_filter(limit_lines),
            "corosync_sections": as_filter(sections),
            "endpoint": endpoint,
            "hba_entries": as_filter(hba_entries),
            "pgpass": as_filter(conf_file.render_pgpass),
            "postgresql_conf": as_filter(conf_file.render_settings),
            "session_options": session_options,
        }

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that ocf:heartbeat:pgsql keeps in node attributes and files, which a switchover must update in its place.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ..common.errors import PghaError
from ..postgres.gateway import acting_as
from . import cib, parse
from .gateway import Gateway
from .maintenance import MaintenanceWindow

LOCK_FILE = "PGSQL.lock"
MODE_FILE = "rep_mode.in_force"
NO_SYNCHRONOUS_STANDBY = "synchronous_standby_names = ''\n"
# The resource agent's node attributes. The first is permanent; the others are transient.
DATA_STATUS, STATUS, SCORE, BASELINE = "data-status", "status", "master", "master-baseline"
LATEST, DISCONNECTED, PRIMARY = "LATEST", "DISCONNECT", "PRI"


class NodeAttributes:
    """The node attributes that the resource agent keeps for one resource."""

    def __init__(self, gateway: Gateway, resource: str) -> None:
        self._gateway = gateway
        self._resource = resource

    def _full(self, name: str) -> str:
        return f"{name}-{self._resource}" if name == SCORE else f"{self._resource}-{name}"

    def _set(self, node: str, name: str, value: str | None, lifetime: str) -> None:
        self._gateway.set_attribute(node, self._full(name), value, lifetime)

    def _read(self, node: str) -> tuple[Mapping[str, str], Mapping[str, str]]:
        return parse.parse_attributes(cib.read(self._gateway.query_cib())).get(node, ({}, {}))

    def is_latest(self, node: str) -> bool:
        """Return whether a node's data status is LATEST."""
        permanent, _transient = self._read(node)
        return permanent.get(self._full(DATA_STATUS)) == LATEST

    def is_disconnected(self, node: str) -> bool:
        """Return whether a node's data status is DISCONNECT."""
        permanent, _transient = self._read(node)
        return permanent.get(self._full(DATA_STATUS)) == DISCONNECTED

    def is_primary(self, node: str) -> bool:
        """Return whether a node's status is PRI."""
        _permanent, transient = self._read(node)
        return transient.get(self._full(STATUS)) == PRIMARY

    def mark_disconnected(self, node: str, window: MaintenanceWindow, before: str) -> None:
        """Mark the primary DISCONNECT, so that Pacemaker does not promote it again.

        Refused unless the primary has opened a new window: if streaming broke before it started to shut down, Pacemaker
        would demote a running primary. A window that was already in the CIB does not count.
        """
        if not window.has_begun(before):
            raise PghaError(
                f"WAL streaming from {node} ended before its shutdown had started. Nothing was changed.",
                next_step="run the status playbook, and repeat the switchover when the standby is streaming",
            )
        self._set(node, DATA_STATUS, DISCONNECTED, "forever")

    def mark_latest(self, node: str) -> None:
        """Mark a node LATEST."""
        self._set(node, DATA_STATUS, LATEST, "forever")

    def mark_stopped(self, node: str) -> None:
        """Mark the old primary as stopped, as the resource agent does when it demotes."""
        self._set(node, SCORE, "-INFINITY", "reboot")
        self._set(node, STATUS, "STOP", "reboot")
        self._set(node, BASELINE, None, "reboot")

    def mark_primary(self, node: str) -> None:
        """Mark a node as the primary, as the resource agent does when it promotes."""
        self._set(node, SCORE, "1000", "reboot")
        self._set(node, STATUS, PRIMARY, "reboot")


def lock_file(directory: Path) -> Path:
    """Return the path of PGSQL.lock, which marks a former primary that did not shut down cleanly."""
    return directory / LOCK_FILE


def write_primary_files(directory: Path, owner: str) -> None:
    """Write PGSQL.lock and an empty ``synchronous_standby_names``, as the resource agent does before it promotes."""
    # As the directory's owner: a symlink in it could make root write to any file.
    with acting_as(owner):
        for file, text in ((lock_file(directory), ""), (directory / MODE_FILE, NO_SYNCHRONOUS_STANDBY)):
            file.unlink(missing_ok=True)
            file.write_text(text, encoding="ascii")

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role of a systemd unit that the cluster runs in place of PostgreSQL.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

from typing import Any

from ..common.system.systemd import ACTIVE, properties_of
from ..model.service import Role

PROPERTIES = ("LoadState", "ActiveState", "User", "Group")


def service_of(unit: str, shown: str, *, mounted: bool) -> dict[str, Any]:
    """Return the unit's facts. It is the primary if it is running and its file system is mounted.

    :param shown: the output of ``systemctl show``.
    :param mounted: whether something is mounted on its directory.
    """
    properties = properties_of(unit, shown, PROPERTIES)
    running = properties["ActiveState"] in ACTIVE
    if properties["LoadState"] != "loaded":
        role = "none"
    elif running:
        role = "primary" if mounted else Role.UNMANAGED.value
    else:
        role = "stopped"
    owner = {"user": properties["User"], "group": properties["Group"]}
    return {"unit": unit, "role": role, "running": running, "state": properties["ActiveState"], **owner}

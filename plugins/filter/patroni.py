# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters of the stack patroni."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.model.config import Mode
from ..module_utils.patroni import settings


def patroni_layout(chosen: Mapping[str, Any], topology: Mapping[str, Any]) -> dict[str, Any]:
    """Return where Patroni and ZooKeeper listen.

    That is the clients' network, so that a primary that clients cannot reach loses its lease.
    """
    addresses = {one["name"]: one["address"] for one in topology["hosts"]}
    ensemble = settings.ensemble(chosen, topology["database"], [topology["vote"]] if topology["vote"] else [])
    return {
        "nodes": {name: addresses[name] for name in topology["database"]},
        "port": chosen.get("port", settings.REST_PORT),
        "zookeeper": {name: addresses[name] for name in ensemble},
        "zookeeper_port": settings.ZOOKEEPER_PORT,
        "ensemble_ports": list(settings.ENSEMBLE_PORTS),
    }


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
    """Return the dynamic configuration."""
    return settings.dynamic(
        chosen,
        mode=Mode(mode),
        tolerance=float(tolerance),
        rewind=rejoin == "rewind",
        postgresql=postgresql,
        clone_slots=[*topology["slots"].values(), *slots],
    )


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return them by name."""
        return {
            "patroni_layout": patroni_layout,
            "patroni_settings": patroni_settings,
            "_may_configure_ensemble": settings.may_configure,
        }

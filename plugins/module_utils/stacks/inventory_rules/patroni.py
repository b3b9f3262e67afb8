# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of the stack ``patroni``.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, ClassVar

from ...common.errors import PghaError
from ...common.timeouts import DEFAULT, Profile, tolerance_of
from ...model.inventory import PORTS, Host, Inventory, Problem, is_number_in
from ...patroni import settings
from .base import InventoryRules

WHERE = "pgha_patroni"
KEYS = (*settings.RANGES, "failsafe_mode", "quorum", "port", "zookeeper")
NO_FENCING = "is not used by the stack patroni, where a primary that loses its lease demotes itself; remove it"


def _names(hosts: Sequence[Host]) -> list[str]:
    return [str(one.get("name")) for one in hosts]


def _store(inventory: Inventory) -> str:
    return "etcd" if inventory.values["etcd"] else "ZooKeeper"


def _tolerance(inventory: Inventory) -> float:
    try:
        return tolerance_of(inventory.values["failure_tolerance_seconds"])
    except PghaError:
        # The rules of the timeouts report it.
        return DEFAULT


def _values(chosen: Mapping[str, Any], inventory: Inventory) -> Iterator[Problem]:
    for key in sorted(map(str, chosen.keys() - KEYS)):
        yield Problem(f"{WHERE}.{key}", f"is unknown; valid keys are {', '.join(KEYS)}")
    for key, valid in {**settings.RANGES, "port": PORTS}.items():
        value = chosen.get(key, valid[0])
        if not is_number_in(value, valid):
            yield Problem(f"{WHERE}.{key}", f"{value!r} is not a number from {valid[0]} to {valid[-1]}")
    for key in ("failsafe_mode", "quorum"):
        if not isinstance(chosen.get(key, True), bool):
            yield Problem(f"{WHERE}.{key}", f"{chosen[key]!r} is neither true nor false")
    port, health = chosen.get("port", settings.REST_PORT), inventory.values["health_port"]
    zookeeper = (settings.ZOOKEEPER_PORT, *settings.ENSEMBLE_PORTS)
    if port in (health, 5432, *zookeeper):
        yield Problem(f"{WHERE}.port", f"{port} is used by the health endpoints, PostgreSQL or ZooKeeper")
    if health in zookeeper:
        yield Problem("pgha_health_port", f"{health} is reserved for ZooKeeper; use another port")
    if isinstance(etcd := inventory.values["etcd"], Mapping) and etcd:
        if "zookeeper" in chosen:
            yield Problem(f"{WHERE}.zookeeper", "has no effect with pgha_etcd; remove it")
        if port in etcd.values():
            yield Problem(f"{WHERE}.port", f"{port} is used by etcd")
    hosts, named = _names([*inventory.nodes, *inventory.witnesses]), chosen.get("zookeeper", [])
    if not isinstance(named, list) or any(one not in hosts for one in named):
        yield Problem(f"{WHERE}.zookeeper", f"{named!r} must name nodes or the witness: {', '.join(hosts)}")


def _layout(chosen: Mapping[str, Any], inventory: Inventory) -> Iterator[Problem]:
    timing = settings.timing(chosen, _tolerance(inventory))
    if (least := timing["loop_wait"] + 2 * timing["retry_timeout"]) > timing["ttl"]:
        yield Problem(
            f"{WHERE}.ttl",
            f"{timing['ttl']} is less than loop_wait + 2 * retry_timeout = {least}: the lease could expire before an "
            "isolated primary has demoted itself",
        )
    ensemble = settings.ensemble(chosen, _names(inventory.nodes), _names(inventory.witnesses))
    if len(ensemble) != settings.ENSEMBLE_SIZE or len(set(ensemble)) != len(ensemble):
        yield Problem(
            f"{WHERE}.zookeeper" if chosen.get("zookeeper") else "pgha_vote",
            f"{_store(inventory)} needs three different hosts, not {', '.join(ensemble) or 'none'}; with two "
            "nodes, add a witness",
        )
    for name in (name for name in _names(inventory.witnesses) if name not in ensemble):
        yield Problem("pgha_vote", f"{name} is not in {WHERE}.zookeeper, and a witness runs nothing else")


class PatroniRules(InventoryRules):
    """At least two nodes, three hosts for ZooKeeper or etcd, and neither VIPs nor fence devices."""

    vips: ClassVar[Mapping[str, str]] = {}
    needs_write_vip = False
    can_use_etcd = True
    modes = ("sync", "strict", "async")
    timeouts = Profile(corosync_first=False)

    def problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check ``pgha_patroni``, and refuse the variables that would have no effect."""
        values, chosen = inventory.values, inventory.values["patroni"]
        if len(inventory.nodes) < 2:
            yield Problem("pgha_database", f"has {len(inventory.nodes)} node(s); a cluster needs at least two")
        if len(inventory.witnesses) > 1:
            yield Problem("pgha_vote", f"has {len(inventory.witnesses)} hosts; a cluster has at most one witness")
        for node in (node for node in inventory.nodes if node.get("fence_devices")):
            yield Problem(f"{node.get('name')}: pgha_fence_devices", NO_FENCING)
        if values["accept_split_brain"] is not False:
            yield Problem("pgha_accept_split_brain", NO_FENCING)
        if values["ping_targets"]:
            yield Problem("pgha_ping_targets", "is not used by the stack patroni, where the lease decides; remove it")
        if values["rejoin"] == "clone":
            yield Problem("pgha_rejoin", "clone is refused: Patroni would delete the old data. Use rewind or manual")
        if not isinstance(chosen, Mapping):
            yield Problem(WHERE, f"{chosen!r} is not a mapping; valid keys are {', '.join(KEYS)}")
        else:
            yield from list(_values(chosen, inventory)) or _layout(chosen, inventory)

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Warn about the replication modes, and about a timing below the failure tolerance."""
        mode, tolerance = inventory.values["replication_mode"], _tolerance(inventory)
        if mode == "strict":
            yield "pgha_replication_mode is strict: while no standby is up, writes wait until one is back."
        if mode == "async":
            yield (
                "pgha_replication_mode is async: a failover loses the latest commits, and a primary whose Patroni "
                "hangs keeps acknowledging commits after it."
            )
        if (retry := settings.timing(inventory.values["patroni"], tolerance)["retry_timeout"]) < tolerance:
            yield f"pgha_failure_tolerance_seconds is {tolerance:g}, but {WHERE}.retry_timeout is {retry}."

    def describe_witness(self, inventory: Inventory) -> str:
        """Name the servers of the ensemble."""
        ensemble = settings.ensemble(inventory.values["patroni"], _names(inventory.nodes), _names(inventory.witnesses))
        return f"{_store(inventory)} on {', '.join(ensemble)}"

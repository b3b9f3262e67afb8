# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the group ``pgha_replica``, and derives the settings of each replica. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..model.inventory import PORTS, Host, Inventory, Problem, is_number_in, mapping
from ..model.replica import REPLICA_PREFIX
from ..model.settings import default_limits
from ..postgres.config.setting_rules import OWNED, OWNED_BY_REPLICA, integer
from ..postgres.config.sizing import CONNECTIONS
from ..stacks.base import Stack
from .network.ports import TAKEN
from .proxy.layout import enabled
from .site import delay_problems

GROUP = "pgha_replica"
MAX_NAME = 63 - len(REPLICA_PREFIX)
DEFAULTS = {"hot_standby_feedback": "off", "max_standby_streaming_delay": -1, "max_standby_archive_delay": -1}
"""The replay waits for a report, which so is neither cancelled nor keeps dead rows on the primary."""
SHARED = (
    "pgha_client_networks", "pgha_clone_max_rate", "postgresql_bin_directory", "postgresql_cluster",
    "postgresql_config_directory", "postgresql_data_directory", "postgresql_hba", "postgresql_ident",
    "postgresql_limits", "postgresql_monitor_user", "postgresql_packages_from", "postgresql_password_file",
    "postgresql_pgdg_key", "postgresql_pgdg_mirror", "postgresql_port", "postgresql_prefix",
    "postgresql_replication_user", "postgresql_rewind_user", "postgresql_tablespace_directories", "postgresql_version",
    "postgresql_wal_directory",
)  # fmt: skip
"""A replica that lacks one of these variables takes the first node's, which may be set only for that group."""
PER_REPLICA = 2
"""The WAL senders of a clone. All replicas may be cloned at once."""
SENDERS = 10


def settings_of(node: Mapping[str, Any], own: Mapping[str, Any], version: int = 0) -> dict[str, Any]:
    """Return the PostgreSQL settings of a replica: those of a node, our defaults, and then its own.

    :param own: its value of ``pgha_postgresql_settings``, which may just be that of all hosts.
    """
    node, own = ({str(name).lower(): value for name, value in given.items()} for given in (node, own))
    settings = {**node, **DEFAULTS, **({} if own == node else own)}
    for name, default in {**default_limits(version), "max_connections": CONNECTIONS}.items():
        least, chosen = integer(node.get(name, default)), integer(settings.get(name, default))
        if least is not None and chosen is not None and chosen < least:
            settings[name] = least
    return settings


def _replica(replica: Host, inventory: Inventory) -> Iterator[Problem]:
    name = str(replica.get("name"))
    if len(name) > MAX_NAME:
        yield Problem(name, f"is too long for the name of a replica; use up to {MAX_NAME} characters")
    if sum(host.get("name") == name for host in inventory.hosts) > 1:
        yield Problem(name, f"is in {GROUP} and in another group of the cluster; a replica needs a host of its own")
    yield from delay_problems(f"{name}: pgha_apply_delay", replica.get("apply_delay", "0s"))
    owned = OWNED | OWNED_BY_REPLICA
    for setting, written in mapping(replica.get("settings")).items():
        if setting in owned and not owned[setting][0](written):
            yield Problem(f"{name}: pgha_postgresql_settings", f"{setting} = {written} is refused: {owned[setting][1]}")


def _room(inventory: Inventory) -> Iterator[Problem]:
    """A replica must never take the WAL sender or the slot that a node needs. Raising either needs a restart."""
    values, count = inventory.values, len(inventory.replicas)
    settings = {str(name).lower(): value for name, value in mapping(values["postgresql_settings"]).items()}
    peer = mapping(values["standby_cluster"] or values["standby_of"]).get("hosts")
    others = len(inventory.nodes) + (len(peer) if isinstance(peer, list) else 0)
    for name, needed in (("max_wal_senders", others + PER_REPLICA * count), ("max_replication_slots", others + count)):
        if (limit := integer(settings.get(name, SENDERS))) is not None and limit < needed:
            step = "raise it in pgha_postgresql_settings; on a running cluster, before you add the replica"
            yield Problem(GROUP, f"needs {name} of at least {needed}, and it is {limit}; {step}")
    if integer(settings.get("max_slot_wal_keep_size"), "MB") == -1:
        yield Problem(GROUP, "needs a limit in max_slot_wal_keep_size, or an absent replica fills the primary's disk")


def _port(inventory: Inventory) -> Iterator[Problem]:
    values, port = inventory.values, inventory.values["replica_port"]
    proxies = enabled(values)
    taken = {**TAKEN, **{values[name]: f"pgha_{name}" for name in ("health_port", "control_port", "relay_port")}}
    for name, settings in proxies.items():
        taken |= {used: f"pgha_{name}.{key}" for key, used in settings.items() if is_number_in(used, PORTS)}
    if not is_number_in(port, PORTS):
        yield Problem("pgha_replica_port", f"{port!r} is not a port from {PORTS[0]} to {PORTS[-1]}")
    elif "haproxy" in proxies and port in taken:
        yield Problem("pgha_replica_port", f"{port} is already used by {taken[port]}")


def replica_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check the canonical values."""
    for host in inventory.hosts:
        if host.get("role") != "replica" and host.get("apply_delay", "0s") != "0s":
            yield Problem(f"{host.get('name')}: pgha_apply_delay", f"is only for the hosts of {GROUP}; remove it")
    if not inventory.replicas:
        return
    if not stack.capabilities.streaming:
        yield Problem(GROUP, f"is refused on the stack {stack.name}, which has no streaming replication")
        return
    if stack.capabilities.lease and inventory.values["replication_mode"] == "strict":
        yield Problem(GROUP, "is refused with strict mode on Patroni, which would let a replica confirm commits")
    for replica in inventory.replicas:
        yield from _replica(replica, inventory)
    yield from _room(inventory)
    yield from _port(inventory)

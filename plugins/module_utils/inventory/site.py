# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and validates ``pgha_standby_of`` and ``pgha_standby_cluster``, and derives the peer from them. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..backup.target import LATEST, Target
from ..common.errors import PghaError
from ..common.text import spellings
from ..common.text.ip import address, comparable, network
from ..model.backups import SECOND
from ..model.inventory import Inventory, Problem, addresses_of, is_number_in
from ..model.move import ROLE
from ..model.site import site_slot
from ..site.config import CLUSTER, POSTGRESQL, REPOSITORY
from ..stacks.base import Stack
from .backup.restore_target import restore_target

VARIABLES = ("standby_of", "standby_cluster")
KEYS = {
    CLUSTER: ("cluster", "hosts", "port", "networks", "ca", "apply_delay"),
    POSTGRESQL: ("hosts", "port", "user", "password", "sslmode", "ca", "apply_delay"),
    REPOSITORY: ("stanza", "pgbackrest", "apply_delay"),
}
PHYSICAL, LOGICAL = "physical", "logical"
LOGICAL_KEYS = {
    CLUSTER: ("cluster", "hosts", "port", "networks", "ca"),
    POSTGRESQL: ("hosts", "port", "user", "password", "networks", "sslmode", "ca"),
}
REQUIRED = {CLUSTER: ("cluster", "hosts"), POSTGRESQL: ("hosts", "user", "password"), REPOSITORY: KEYS[REPOSITORY][:2]}
COPY_KEYS = ("stanza", "pgbackrest", "restore_to", "restore_point")
SSLMODES = ("verify-full", "verify-ca", "require")
MAX_DELAY_SECONDS = (2**31 - 1) // 1000
_HOST_NAME = re.compile(r"(?=.*[a-z])[a-z0-9]([a-z0-9.-]*[a-z0-9])?")
_OPTION = re.compile(r"repo\d*-[a-z0-9-]+|process-max|io-timeout|compress-level-network")


def kind_of(given: Mapping[str, Any]) -> str:
    """Return the kind of source that a value describes."""
    return CLUSTER if "cluster" in given else REPOSITORY if {"stanza", "pgbackrest"} & set(given) else POSTGRESQL


def _is_text(value: Any) -> bool:
    return isinstance(value, str) and bool(value) and not re.search(r"[\r\n\0]", value)


def _hosts(where: str, given: Mapping[str, Any], inventory: Inventory) -> Iterator[Problem]:
    hosts = given["hosts"]
    own = {comparable(text) for node in inventory.nodes for text in addresses_of(node).values()}
    for host in hosts:
        if address(host) is None and ("cluster" in given or not _HOST_NAME.fullmatch(str(host))):
            names = "" if "cluster" in given else " or a host name"
            yield Problem(f"{where}.hosts", f"{host!r} is not an IP address{names}; a port belongs in the key port")
        elif comparable(host) in own or hosts.count(host) > 1:
            yield Problem(f"{where}.hosts", f"{host} is listed twice, or is a node of this cluster")
    if not is_number_in(port := given.get("port", 1), range(1, 65536)):
        yield Problem(f"{where}.port", f"{port!r} is not a port")
    if any(network(one) is None for one in given.get("networks", ())):
        yield Problem(f"{where}.networks", "must be a list of networks such as 10.0.0.0/24")


def _cluster(where: str, given: Mapping[str, Any], inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    values, name = inventory.values, given["cluster"]
    if not isinstance(name, str) or not re.fullmatch(r"[a-z][a-z0-9-]{0,31}", name):
        yield Problem(f"{where}.cluster", f"{name!r} is not the pgha_cluster_name of a cluster")
    elif name == values["cluster_name"]:
        yield Problem(f"{where}.cluster", "is this cluster's own name; they must differ, as each names a stanza")
    if stack.capabilities.lease and values["replication_mode"] == "strict":
        yield Problem(where, "is refused with strict mode on Patroni, which would count the peer as synchronous")


def _postgresql(where: str, given: Mapping[str, Any]) -> Iterator[Problem]:
    for key in ("user", "password"):
        if not _is_text(given[key]):
            yield Problem(f"{where}.{key}", "must be one line of text; put it in quotes")
    if (mode := given.get("sslmode", "verify-ca")) not in SSLMODES:
        yield Problem(f"{where}.sslmode", f"{mode!r} is refused; valid values are {', '.join(SSLMODES)}")
    elif mode != "require" and "ca" not in given:
        yield Problem(where, "needs ca, the issuer of the source's certificate; or sslmode: require to trust any")


def _logical(where: str, given: Mapping[str, Any], inventory: Inventory) -> Iterator[Problem]:
    settings = {str(name).lower(): value for name, value in inventory.values["postgresql_settings"].items()}
    if str(settings.get("wal_level")).lower() != LOGICAL:
        yield Problem(where, "needs wal_level: logical in pgha_postgresql_settings, for the way back too")
    if given.get("user", ROLE) != ROLE:
        yield Problem(f"{where}.user", f"must be {ROLE}, a superuser that only the move uses")
    if not given.get("networks") and not all(map(address, given["hosts"])):
        yield Problem(where, "needs addresses in hosts, or the key networks: the source connects back")


def _repository(where: str, given: Mapping[str, Any], inventory: Inventory) -> Iterator[Problem]:
    stanza, options = given["stanza"], given["pgbackrest"]
    if not isinstance(stanza, str) or not re.fullmatch(r"\w[\w.-]*", stanza, re.ASCII):
        yield Problem(f"{where}.stanza", f"{stanza!r} is not the name of a stanza")
    elif stanza.lower().removesuffix(SECOND) == inventory.values["cluster_name"]:
        yield Problem(f"{where}.stanza", "is the stanza that this cluster archives into; change pgha_cluster_name")
    if not isinstance(options, Mapping):
        yield Problem(f"{where}.pgbackrest", "must be a mapping of options, such as repo1-path")
        return
    for name, value in options.items():
        if not _OPTION.fullmatch(str(name)):
            yield Problem(f"{where}.pgbackrest", f"{name} is not an option of a repository, such as repo1-path")
        elif not _is_text(value):
            yield Problem(f"{where}.pgbackrest.{name}", "must be one line of text")


def copy_target(given: Mapping[str, Any]) -> Target:
    """Return the target of ``pgha_copy_of``."""
    point = given.get("restore_point", "")
    return restore_target(given.get("restore_to", "" if point else LATEST), point, 0)


def _copy(where: str, given: Any, inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    if not stack.capabilities.streaming or inventory.values["standby_of"]:
        yield Problem(where, "is refused with pgha_standby_of, and on the stack drbd")
    elif not isinstance(given, Mapping) or not given.get("stanza") or not given.get("pgbackrest"):
        yield Problem(where, "must be a mapping with the keys stanza and pgbackrest")
    else:
        unknown = (key for key in given if key not in COPY_KEYS)
        yield from (Problem(f"{where}.{key}", f"is unknown; valid keys are {', '.join(COPY_KEYS)}") for key in unknown)
        yield from _repository(where, given, inventory)
        try:
            copy_target(given)
        except PghaError as error:
            yield Problem(where, f"needs one valid target: {error.message}")


def delay_problems(where: str, delay: str) -> Iterator[Problem]:
    """Check the canonical form of an apply delay."""
    if not re.fullmatch("[0-9]+s", delay) or int(delay[:-1]) > MAX_DELAY_SECONDS:
        yield Problem(where, f"{delay!r} is not a time with its unit, such as 30min, up to 24d")


def site_problems(inventory: Inventory, stack: Stack) -> Iterator[Problem]:
    """Check both variables, and ``pgha_copy_of``."""
    if (source := inventory.values["copy_of"]) != {}:
        yield from _copy("pgha_copy_of", source, inventory, stack)
    chosen = {f"pgha_{name}": inventory.values[name] for name in VARIABLES if inventory.values[name] != {}}
    if len(chosen) > 1:
        yield Problem("pgha_standby_cluster", "cannot be combined with pgha_standby_of: a cluster has one peer")
    for where, given in chosen.items():
        if not stack.capabilities.streaming:
            yield Problem(where, f"is refused on the stack {stack.name}, which has no streaming replication")
            continue
        if not isinstance(given, Mapping):
            yield Problem(where, "must be a mapping, such as {cluster: orders, hosts: [10.0.0.11, 10.0.0.12]}")
            continue
        kind = kind_of(given) if where == "pgha_standby_of" else CLUSTER
        logical = (method := given.get("method", PHYSICAL)) == LOGICAL
        if method not in (PHYSICAL, LOGICAL) or (logical and kind == REPOSITORY):
            yield Problem(f"{where}.method", f"{method!r} is refused; it is {PHYSICAL}, or {LOGICAL} from a server")
            continue
        valid = (*(LOGICAL_KEYS if logical else KEYS)[kind], "method")
        for key in (key for key in given if key not in valid):
            yield Problem(f"{where}.{key}", f"is unknown for a {method} {kind}; valid keys are {', '.join(valid)}")
        known = {"user": ROLE, **given} if logical else given
        if missing := [key for key in REQUIRED[kind] if known.get(key) in (None, "", [], {})]:
            yield Problem(where, f"lacks {' and '.join(missing)}")
            continue
        yield from delay_problems(f"{where}.apply_delay", given.get("apply_delay", "0s"))
        yield from _repository(where, given, inventory) if kind == REPOSITORY else _hosts(where, given, inventory)
        yield from _cluster(where, given, inventory, stack) if kind == CLUSTER else ()
        yield from _logical(where, given, inventory) if logical else ()
        yield from _postgresql(where, known) if kind == POSTGRESQL else ()


def layout(standby_of: Mapping[str, Any], standby_cluster: Mapping[str, Any], method: str = PHYSICAL) -> dict[str, Any]:
    """Return the peer with every key; empty without one that uses this method.

    ``role`` is its role at the first deploy, ``sources`` are the networks that it may connect from, and ``slots``
    those of its nodes.
    """
    if not (given := standby_of or standby_cluster) or given.get("method", PHYSICAL) != method:
        return {}
    kind, hosts = kind_of(given), given.get("hosts", [])
    ours = hosts if kind == CLUSTER else []
    admitted = filter(address, hosts) if method == LOGICAL else ours
    defaults = {"hosts": [], "sslmode": "verify-ca", "ca": "", "pgbackrest": {}}
    return {
        **defaults,
        **given,
        "role": "source" if standby_of else "standby",
        "kind": kind,
        "apply_delay_seconds": int(given.get("apply_delay", "0s")[:-1]),
        "name": given.get("cluster") or given.get("stanza") or hosts[0],
        "sources": [*map(spellings.network, admitted), *given.get("networks", ())],
        "slots": [site_slot(given["cluster"], number + 1) for number in range(len(ours))],
    }

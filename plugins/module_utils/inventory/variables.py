# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type and default of each ``pgha_*`` variable: from any ordinary spelling to one canonical value.

Pure. Extra vars cannot be overridden by a task, so nothing is rewritten in place: playbooks and roles read each
variable through the filter ``pgha.cluster.normalise``, and validation judges the same canonical values.

This module util is private to the collection.
"""

from __future__ import annotations

import copy
import re
import shlex
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..common import spellings
from ..common.errors import PghaError
from ..corosync.render import canonical_sections
from ..postgres.conf_file import canonical_settings


@dataclass(frozen=True)
class Variable:
    """How one variable is read.

    :ivar default: stands for null and for a blank string.
    :ivar choices: the only valid values, if there is such a list.
    """

    read: Callable[[Any], Any]
    default: Any = None
    choices: tuple[Any, ...] = ()


def _fields(value: Any, **readers: Callable[[Any], Any]) -> Any:
    """Normalise a mapping, and the named keys of it."""
    found = spellings.mapping(value)
    if not isinstance(found, Mapping):
        return found
    return {key: readers[key](one) if key in readers else one for key, one in found.items()}


def _addresses(value: Any) -> Any:
    return spellings.mapping(value, spellings.address)


def _subnet(value: Any) -> Any:
    """A bare address does not say how large the subnet is, and is left for validation to refuse."""
    found = spellings.interface(value)
    return spellings.network(value) if found and re.search(r"[/\s]", spellings.text(value)) else value


def _fence_option(value: Any) -> Any:
    return ",".join(map(str, value)) if isinstance(value, list | tuple) else spellings.text(value)


def _fence_options(value: Any) -> Any:
    return _fields(spellings.mapping(value, _fence_option), method=spellings.keyword, ip=_without_prefix)


def _without_prefix(value: Any) -> Any:
    """Keep the spelling of a bare address: it is part of the fingerprint of a tested fence device."""
    return spellings.host(value) if re.search(r"[/\[]", str(value)) else value


def _fence_devices(value: Any) -> list[Any]:
    name, number = spellings.keyword, spellings.integer
    return [
        _fields(device, name=name, agent=name, level=number, options=_fence_options, secrets=spellings.mapping)
        for device in spellings.sequence(value)
    ]


def _poolers(value: Any) -> list[Any]:
    return [
        _fields(pooler, host=spellings.text, port=spellings.integer, user=spellings.text)
        for pooler in spellings.sequence(value)
    ]


def _command(value: Any) -> Any:
    """A list is the program and its arguments; a list of one is the whole command line."""
    return shlex.join(map(str, value)) if isinstance(value, list | tuple) and len(value) != 1 else spellings.text(value)


def _recipients(value: Any) -> str:
    return ", ".join(str(one).strip() for one in spellings.sequence(value))


def _hooks(value: Any) -> Any:
    return _fields(value, command=_command, webhook=spellings.text, mail=_recipients)


def _unit(value: Any) -> Any:
    value = spellings.text(value)
    return value.removesuffix(".service") if isinstance(value, str) else value


def _directory(value: Any) -> Any:
    value = spellings.text(value)
    return re.sub(r"(?<=.)/+$", "", value) if isinstance(value, str) else value


def _service(value: Any) -> Any:
    written = spellings.structured(value)
    if isinstance(written, Mapping) and written.get("packages", ...) is None:
        written = {**written, "packages": []}
    return _fields(written, unit=_unit, directory=_directory, packages=spellings.words) or ""


def _rate(value: Any) -> Any:
    """Read kilobytes per second, also with the suffixes of ``pg_basebackup --max-rate``."""
    found = re.fullmatch(r"([0-9]{1,9}) ?([kKmM])(?:B(?:/s)?)?", str(value).strip())
    return int(found[1]) * (1024 if found[2] in "mM" else 1) if found else spellings.integer(value)


def _risks(value: Any) -> list[Any]:
    return [one.lower().replace("-", "_") if isinstance(one, str) else one for one in spellings.words(value)]


def _node(value: Any) -> Any:
    """Validation allows only lower-case node names, so case cannot tell two nodes apart."""
    value = spellings.structured(value)
    return "" if value == [] else spellings.keyword(value)


def _command_line(value: Any) -> Any:
    return " ".join(map(str, value)) if isinstance(value, list | tuple) else spellings.text(value)


def _settings(value: Any) -> Any:
    value = spellings.structured(value)
    return {} if value == [] else canonical_settings(value)


def _choice(default: str | None, *choices: str) -> Variable:
    return Variable(spellings.keyword, default, choices)


_OFF = Variable(spellings.boolean, default=False, choices=(True, False))
_NODE = Variable(_node, "")
VARIABLES = {
    "accept_split_brain": _OFF,
    "addresses": Variable(_addresses, {}),
    "client_networks": Variable(lambda value: [spellings.network(one) for one in spellings.ip_list(value)], []),
    "clone_max_rate": Variable(_rate, 0),
    "cluster_name": Variable(spellings.keyword),
    "disk": Variable(spellings.text),
    "fence_devices": Variable(_fence_devices, []),
    "firewall": _OFF,
    "hooks": Variable(_hooks, {}),
    "networks": Variable(lambda value: spellings.mapping(value, _subnet)),
    "ping_targets": Variable(lambda value: [spellings.host(one) for one in spellings.ip_list(value)], []),
    "poolers": Variable(_poolers, []),
    "postgresql_settings": Variable(_settings, {}),
    "primary": Variable(_node),
    "relay_port": Variable(spellings.integer, 5433),
    "replication_mode": _choice("sync", "sync", "async", "strict"),
    "secrets_file": Variable(spellings.text, ""),
    "service": Variable(_service, ""),
    "stack": _choice(None, "pacemaker", "keepalived", "vote", "drbd"),
    "storage": _choice("replicated", "replicated", "shared"),
    "virtual_addresses": Variable(_addresses),
    # Options of one run.
    "accept": Variable(_risks, []),
    "accept_loss": _NODE,
    "fence_test": _NODE,
    "fence_test_unproven": _OFF,
    "keep_copy": Variable(spellings.boolean, default=True, choices=(True, False)),
    "playbook_options": Variable(_command_line, ""),
    "rebuild": _choice("cheapest", "cheapest", "clone"),
    "restart": _choice("pending", "pending", "updates", "all", "corosync"),
    "status_file": Variable(spellings.text, ""),
    "target": _NODE,
    "thorough": _OFF,
    "victim": _NODE,
}
"""By name, without the prefix ``pgha_``."""


def canonical(name: str, value: Any) -> Any:
    """Return the canonical form of a value. An unrecognised value, or that of another variable, stays as it is."""
    variable = VARIABLES.get(name)
    if variable is None:
        return value
    return copy.copy(variable.default) if spellings.is_empty(value) else variable.read(value)


def normalise(name: str, value: Any) -> Any:
    """Return the canonical form of a value, for a playbook or role to act on.

    :raises PghaError: a boolean or keyword is invalid. In a Jinja condition it would silently pick a branch.
    """
    if name not in VARIABLES:
        raise PghaError(f"Unknown variable pgha_{name}.")
    found, choices = canonical(name, value), VARIABLES[name].choices
    if choices and found not in choices:
        raise PghaError(
            f"Invalid value {value!r} for pgha_{name}.",
            expected=" or ".join(str(one).lower() for one in choices),
            next_step="correct it in the inventory or on the command line.",
        )
    return found


def canonical_server(server: Any) -> Any:
    """Normalise one element of what the filter ``pgha.cluster.servers`` returns."""
    if not isinstance(server, Mapping):
        return server
    names = {"settings": "postgresql_settings"}
    found = {key: canonical(names.get(key) or key, value) for key, value in server.items()}
    corosync = found.get("corosync")
    if isinstance(corosync, Mapping) and "corosync_settings" in corosync:
        found["corosync"] = {**corosync, "corosync_settings": canonical_sections(corosync["corosync_settings"])}
    return found


def conflicting_prefixes(addresses: Any, networks: Any) -> Iterator[tuple[str, str]]:
    """Return the key of each address whose prefix length contradicts its subnet in ``pgha_networks``, and why."""
    written, subnets = spellings.mapping(addresses), canonical("networks", networks)
    if not isinstance(written, Mapping) or not isinstance(subnets, Mapping):
        return
    known = [found.network for found in map(spellings.interface, subnets.values()) if found]
    for key, value in written.items():
        found = spellings.interface(value)
        if found is None or found.network.num_addresses == 1:
            continue
        for subnet in known:
            if found.ip in subnet and found.network != subnet:
                yield key, f"the prefix length of {found} contradicts {subnet} in pgha_networks; write {found.ip}"

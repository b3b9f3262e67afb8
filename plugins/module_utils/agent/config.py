# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's configuration: one JSON file, read and validated once.

All errors in it are reported together, so that a deploy fails with the full list.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import MISSING, dataclass, field, fields, replace
from pathlib import Path
from typing import Any

from ..common.errors import PghaError
from ..common.settings_file import known_fields
from ..common.timeouts import DEFAULT, Explicit, derive, tolerance_of
from ..etcd.gateway import Gateway
from ..migrations import instance_files
from ..migrations.agent_files import renamed_timing, unquoted_number
from ..postgres.instance import Instance
from .core.model import TIMING_KEYS, Timing

PATH = "/etc/pgha/agent.json"
STACKS = ("keepalived", "vote")
KINDS = ("write", "read")
SECRET_LENGTH = 32
"""In characters. Anyone who guesses the secret can make a standby promote."""

Endpoint = tuple[str, int]


@dataclass(frozen=True)
class Address:
    """A VIP, which moves with the nodes' roles.

    :ivar kind: ``write`` or ``read``.
    """

    ip: str
    prefix: int
    kind: str


@dataclass(frozen=True)
class Hooks:
    """The alert hooks. An empty one is disabled.

    :ivar command: a program that receives the event as JSON on standard input.
    :ivar webhook: a URL that receives the event as JSON.
    :ivar mail: a mail address, reached through the local MTA.
    :ivar webhook_proxy: the URL of an HTTP proxy for the webhook.
    """

    command: str = ""
    webhook: str = ""
    mail: str = ""
    webhook_proxy: str = ""


@dataclass(frozen=True)
class Voter:
    """A database node of a cluster that elects its primary.

    :ivar endpoints: those of its agent, in the order of ``listen``.
    :ivar address: where it is reached for replication.
    """

    endpoints: tuple[Endpoint, ...]
    address: str
    zone: str = ""


@dataclass(frozen=True)
class Config:
    """The configuration of one node's agent. The field names are the keys of ``agent.json``.

    :ivar listen: the local endpoints, one in each network that the two nodes share.
    :ivar peers: the peer's endpoints, in the same networks and the same order.
    :ivar secret: signs the heartbeats.
    :ivar relay: the port on the witness that forwards to the primary; only on the ``vote`` stack.
    :ivar off_means_no_power: no fence device of the peer reports a suspended machine as off.
    :ivar etcd: the cluster that decides between the nodes; only on the ``vote`` stack.
    :ivar timing: derived from the file's ``tolerance``; values in the file's ``timing`` take precedence.
    :ivar nodes: all nodes, if they elect the primary; empty for a pair. There is no ``peer`` then, and ``conninfo``
        names neither a host nor this node.
    :ivar priority: this node's failover priority in an election.
    """

    name: str
    peer: str
    listen: tuple[Endpoint, ...]
    peers: tuple[Endpoint, ...]
    secret: str = field(repr=False)
    stack: str
    strict: bool
    fencing: bool
    instance: Instance
    conninfo: str
    slot: str
    peer_slot: str
    state_directory: str = "/var/lib/pgha-agent"
    run_directory: str = "/run/pgha-agent"
    ping_targets: tuple[str, ...] = ()
    client_interface_address: str = ""
    relay: Endpoint | None = None
    addresses: tuple[Address, ...] = ()
    hooks: Hooks = field(default_factory=Hooks)
    cluster: str = ""
    lag_limit_bytes: int = 64 * 1024 * 1024
    off_means_no_power: bool = False
    etcd: Gateway | None = None
    timing: Timing = field(default_factory=Timing)
    tolerance: float = DEFAULT
    nodes: Mapping[str, Voter] = field(default_factory=dict)
    priority: int = 1

    @property
    def uses_etcd(self) -> bool:
        """Whether this node is configured for etcd."""
        return self.etcd is not None

    @property
    def uses_vrrp(self) -> bool:
        """Whether VRRP is the witness and keepalived moves the VIPs, rather than a witness host and this agent."""
        return self.stack == "keepalived"


class _InvalidError(PghaError):
    """One value is invalid. The text completes a sentence that starts with the key."""


def _of(kind: type, what: str) -> Callable[[Any], Any]:
    def read(value: Any) -> Any:
        # In Python a boolean is also an integer; in a configuration it is an error.
        if not isinstance(value, kind) or (kind is not bool and isinstance(value, bool)):
            raise _InvalidError(f"must be {what}")
        return value

    return read


_text, _boolean, _integer = _of(str, "a string"), _of(bool, "true or false"), _of(int, "an integer")
_list, _mapping = _of(list, "a list"), _of(Mapping, "a mapping")


def _number(value: Any) -> int:
    return int(_integer(unquoted_number(value)))


def _non_empty(value: Any) -> str:
    if not _text(value):
        raise _InvalidError("is empty")
    return str(value)


def _port(value: Any) -> int:
    port = _number(value)
    if not 0 < port < 65536:
        raise _InvalidError("must be a port from 1 to 65535")
    return port


def _ip(value: Any) -> str:
    try:
        return str(ipaddress.ip_address(_text(value)))
    except ValueError as error:
        raise _InvalidError(f"contains {value!r}, which is not an IP address") from error


def _endpoint(value: Any) -> Endpoint:
    if not isinstance(value, list) or len(value) != 2:
        raise _InvalidError("must contain pairs of an address and a port")
    return _ip(value[0]), _port(value[1])


def _each(read: Callable[[Any], Any]) -> Callable[[Any], tuple[Any, ...]]:
    return lambda value: tuple(read(item) for item in _list(value))


def _secret(value: Any) -> str:
    if len(_text(value)) < SECRET_LENGTH:
        raise _InvalidError(f"must have at least {SECRET_LENGTH} characters")
    return str(value)


def _stack(value: Any) -> str:
    if value not in STACKS:
        raise _InvalidError("must be one of " + ", ".join(STACKS))
    return str(value)


def _address(value: Any) -> Address:
    if not isinstance(value, Mapping) or not {"ip", "prefix", "kind"} <= set(value):
        raise _InvalidError("must contain entries with ip, prefix and kind")
    if value["kind"] not in KINDS:
        raise _InvalidError("must have the kind " + " or ".join(KINDS))
    return Address(_ip(value["ip"]), _number(value["prefix"]), value["kind"])


def _hooks(value: Any) -> Hooks:
    return Hooks(**{name: _text(target) for name, target in known_fields(Hooks, _mapping(value)).items()})


def _etcd(value: Any) -> Gateway:
    if not isinstance(value, Mapping) or not {one.name for one in fields(Gateway)} <= set(value):
        raise _InvalidError("must contain members, port, ca, certificate and key")
    if not isinstance(value["members"], Mapping) or not value["members"]:
        raise _InvalidError("must map its members to their addresses")
    members = {str(name): _ip(address) for name, address in value["members"].items()}
    return Gateway(members, _port(value["port"]), *(_non_empty(value[name]) for name in ("ca", "certificate", "key")))


def _nodes(value: Any) -> dict[str, Voter]:
    nodes = _mapping(value)
    if not all(isinstance(one, Mapping) and {"endpoints", "address"} <= set(one) for one in nodes.values()):
        raise _InvalidError("must contain entries with endpoints and address")
    return {
        name: Voter(_each(_endpoint)(one["endpoints"]), _ip(one["address"]), str(one.get("zone") or ""))
        for name, one in nodes.items()
    }


def _timing(value: Any) -> dict[str, float]:
    timing = renamed_timing(_mapping(value))
    for name, seconds in timing.items():
        if name not in TIMING_KEYS:
            raise _InvalidError(f"has the unknown key {name!r}; the keys are " + ", ".join(TIMING_KEYS))
        if isinstance(seconds, bool) or not isinstance(seconds, int | float) or seconds <= 0:
            raise _InvalidError(f"needs a number of seconds above 0 for {name!r}")
    return {name: float(seconds) for name, seconds in timing.items()}


def _maybe(read: Callable[[Any], Any]) -> Callable[[Any], Any]:
    return lambda value: None if value in (None, [], {}) else read(value)


_READ: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("name", "peer", "conninfo", "slot", "peer_slot", "state_directory", "run_directory"), _non_empty),
    **dict.fromkeys(("strict", "fencing", "off_means_no_power"), _boolean),
    **dict.fromkeys(("listen", "peers"), _each(_endpoint)),
    "secret": _secret,
    "stack": _stack,
    "instance": _mapping,
    "ping_targets": _each(_text),
    "client_interface_address": _text,
    "relay": _maybe(_endpoint),
    "addresses": _each(_address),
    "hooks": _hooks,
    "etcd": _maybe(_etcd),
    "cluster": _text,
    "lag_limit_bytes": _number,
    "tolerance": tolerance_of,
    "timing": _timing,
    "nodes": _nodes,
    "priority": _number,
}
_WITHOUT_PEER: dict[str, Any] = {"peer": "", "peers": (), "peer_slot": "", "strict": True, "fencing": False}
_READ_INSTANCE: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("data_directory", "bin_directory", "config_directory", "socket_directory"), _non_empty),
    **dict.fromkeys(("unit", "pid_file"), _non_empty),
    "port": _port,
}
"""What the agent and its privileged helper need to know of PostgreSQL."""
_REQUIRED = tuple(one.name for one in fields(Config) if one.default is MISSING and one.default_factory is MISSING)


def _read(
    data: Mapping[str, Any], readers: Mapping[str, Callable[[Any], Any]], required: Iterable[str]
) -> tuple[dict[str, Any], list[str]]:
    """Return the valid values, and an error for each one that is invalid or missing."""
    values, errors = {}, [f"{name} is missing" for name in required if name not in data]
    for name, read in readers.items():
        if name in data:
            try:
                values[name] = read(data[name])
            except PghaError as error:
                errors.append(f"{name} {error}")
    return values, errors


def config_of(data: Any, where: str = PATH) -> Config:
    """Parse and validate a configuration. Unknown keys are ignored, because a newer version may have written them."""
    if not isinstance(data, Mapping):
        raise _invalid(where, ["it must contain a mapping"])
    fixed = _WITHOUT_PEER if data.get("nodes") else {}
    readers = {name: read for name, read in _READ.items() if name not in fixed}
    values, errors = _read({**fixed, **data, "instance": instance_files.of_agent(data)}, readers, _REQUIRED)
    if "instance" in values:
        described, instance_errors = _read(values["instance"], _READ_INSTANCE, required=_READ_INSTANCE)
        values["instance"] = Instance(**described)
        errors += [f"instance.{error}" for error in instance_errors]
    if not errors:
        explicit = Explicit(agent=values.pop("timing", {}))
        derived = derive(values.get("tolerance", DEFAULT), explicit)
        config = Config(**values, **fixed, timing=Timing(**derived.agent))
        if not config.uses_vrrp:
            # A witness host lets only one side of a partition continue, so there is no fence race.
            config = replace(config, timing=replace(config.timing, fence_delay=0.0))
        errors = _conflicts_of_nodes(config) if config.nodes else _conflicts(config)
    if errors:
        raise _invalid(where, errors)
    return config


def _conflicts_of_nodes(config: Config) -> list[str]:
    problems = []
    if config.name not in config.nodes:
        problems.append("nodes must include this node")
    if not config.listen or any(len(one.endpoints) != len(config.listen) for one in config.nodes.values()):
        problems.append("listen and the endpoints of each node must name the same networks, at least one")
    if config.uses_vrrp or not config.uses_etcd:
        problems.append("nodes needs etcd and the vote stack")
    return problems


def _conflicts(config: Config) -> list[str]:
    """Return the conflicts between values that are each valid."""
    problems, timing = [], config.timing
    if config.name == config.peer:
        problems.append("name and peer are the same")
    if not config.listen or len(config.listen) != len(config.peers):
        problems.append("listen and peers must name the same networks, at least one")
    # S5: a primary that drops its standby without fencing it could leave two writable primaries.
    if not (config.strict or config.fencing or config.uses_etcd):
        problems.append("without fencing, strict must be true, or etcd set")
    if config.uses_vrrp and config.uses_etcd:
        problems.append("etcd needs the vote stack")
    if not config.uses_vrrp and config.relay is None:
        problems.append("the vote stack needs relay")
    if not timing.message_max_age <= timing.standby_timeout < timing.primary_timeout:
        problems.append(
            "timing needs message_max_age <= standby_timeout < primary_timeout, so that the primary acts first"
        )
    return problems


def _invalid(where: str, errors: list[str]) -> PghaError:
    return PghaError(
        f"The pgha-agent configuration {where} is invalid: {'; '.join(errors)}.",
        next_step="run the deploy playbook, which writes it",
    )


def load(path: str | Path = PATH) -> Config:
    """Read the configuration file."""
    try:
        data = json.loads(Path(path).read_text(encoding="utf-8"))
    except OSError as missing:
        raise _invalid(str(path), [f"it cannot be read ({missing.strerror})"]) from missing
    except ValueError as error:
        raise _invalid(str(path), [f"it is not valid JSON ({error})"]) from error
    return config_of(data, str(path))

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resolved configuration of one host, ``pgha_config``: the canonical ``pgha_*`` variables and what they imply.

The action ``_resolve`` computes it once per run. It is a filter because only a filter sees the variables lazily: a
mistake in one of them fails just the keys that depend on it."""

from __future__ import annotations

import contextlib
import contextvars
import os
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleUndefinedVariable
from ansible.template import accept_args_markers
from jinja2 import Undefined, pass_context
from jinja2.runtime import Context

from ..module_utils.common.text import spellings
from ..module_utils.common.timeouts import derive, tolerance_of
from ..module_utils.fencing.device import devices_of
from ..module_utils.fencing.race import fence_delay
from ..module_utils.inventory import readers, replicas, site
from ..module_utils.inventory import variables as inventory_variables
from ..module_utils.inventory.backup.layout import by_stanza
from ..module_utils.inventory.failover import etcd_layout
from ..module_utils.inventory.failover.fencing_rules import fence_topology
from ..module_utils.inventory.failover.timeout_rules import explicit_of
from ..module_utils.inventory.network.ports import firewall, ports
from ..module_utils.inventory.network.rules import subnets_of
from ..module_utils.inventory.postgresql.certificates import alternative_names, authority, own_certificate
from ..module_utils.inventory.proxy import access
from ..module_utils.inventory.proxy import layout as proxy_layout
from ..module_utils.inventory.schema import PREFIX, VARIABLES
from ..module_utils.inventory.service import export_primitives
from ..module_utils.inventory.topology import known_ids, numbered, patroni_layout, servers_of, topology
from ..module_utils.inventory.variables import canonical, canonical_server
from ..module_utils.model.capabilities import capabilities_of
from ..module_utils.pacemaker.safety_constraints import for_drbd, for_streaming
from ..module_utils.postgres.config.hba_file import entries
from ..module_utils.stacks.registry import stack_named
from ..plugin_utils.controller_files import read_text
from ..plugin_utils.filter_errors import filter_errors

PLAYBOOKS = Path(__file__).parents[2] / "playbooks"
_RESOLVING: contextvars.ContextVar[frozenset[str]] = contextvars.ContextVar("resolving", default=frozenset())
"""A user's variable may refer to ``pgha_topology``, and so to the configuration that it is part of."""


def _plain(value: Any) -> Any:
    """Evaluate a lazy value to its full depth."""
    if isinstance(value, Undefined):
        # Ansible's marker raises the error that it stands for.
        raise AnsibleUndefinedVariable(str(value))
    if isinstance(value, Mapping):
        return {key: _plain(value[key]) for key in value}
    return [_plain(element) for element in value] if isinstance(value, list | tuple) else value


class Resolver:
    """Computes each key once.

    :param late: the variables that must not be evaluated yet.
    :param known: an earlier result, which has the keys that others depend on.
    """

    def __init__(self, context: Context, late: Iterable[str] = (), known: Mapping[str, Any] | None = None) -> None:
        self._context, self._late, self._known = context, set(late), known
        self._values: dict[str, Any] = {}
        self._hostvars, self._groups, self._host = context["hostvars"], context["groups"], context["inventory_hostname"]

    def __getitem__(self, key: str) -> Any:
        if key not in self._values:
            self._values[key] = self.compute(key) if self._known is None else self._known[key]
        return self._values[key]

    def compute(self, key: str) -> Any:
        """Return the value of a key."""
        if key in self._late or key in _RESOLVING.get():
            raise AnsibleUndefinedVariable(f"pgha_config.{key} is not known yet")
        token = _RESOLVING.set(_RESOLVING.get() | {key})
        try:
            if key in VARIABLES:
                return _plain(normalise_or_default(self._context, self._context.resolve(PREFIX + key), key))
            return _plain(getattr(self, key)())
        finally:
            _RESOLVING.reset(token)

    def _group(self, name: str) -> list[str]:
        return list(self._groups.get(PREFIX + name, ()))

    def _first_node(self) -> Any:
        """Return a node's variables: some, such as the port of PostgreSQL, may be set only for that group."""
        return self._hostvars[self._group("database")[0]]

    def leaving(self) -> str:
        """Return the node that is being removed. No other key mentions it."""
        return str(self._context.get("pgha_leaving") or "")

    def servers(self) -> list[dict[str, Any]]:
        """Return the hosts with their variables as written."""
        nodes, witnesses, proxies = map(self._group, ("database", "vote", "proxy"))
        further = {"backup": self._group("backup"), "replicas": self._group("replica")}
        return servers_of(self._hostvars, nodes, witnesses, self["leaving"], proxies, **further)

    def topology(self) -> dict[str, Any]:
        """Return the nodes, peers, addresses and fence devices."""
        ids = known_ids(self._hostvars, self._group("database"), self["stack"])
        found = cluster_topology(self["servers"], self["networks"], self["virtual_addresses"], ids)
        return {**found, "fence_devices": []} if self["capabilities"]["election"] else found

    def capabilities(self) -> dict[str, bool | str]:
        """Return what the stack can do with these nodes."""
        nodes = set(self._group("database")) - {self["leaving"]}
        return asdict(capabilities_of(stack_named(self["stack"]).name, len(nodes)))

    def timeouts(self) -> dict[str, Any]:
        """Return the timeouts. hostvars has only explicit values, and not the role defaults, which refer to these."""
        return timeouts(
            self["failure_tolerance_seconds"],
            stack=self["stack"],
            ping_targets=len(self["ping_targets"]),
            variables=self._hostvars[self._host],
            settings=self["postgresql_settings"],
        )

    def _uses_drbd(self) -> bool:
        return not self["capabilities"]["streaming"] and self["storage"] == "replicated"

    def drbd_exposed_on(self) -> list[str]:
        """Return the clients' subnets if DRBD would replicate over them, unless the operator has accepted that."""
        if not self._uses_drbd() or "replication" in self["networks"] or "unencrypted_drbd" in self["accept"]:
            return []
        return [str(subnet) for subnet in subnets_of(self["networks"])[0].get("public", ())]

    def corosync_nodes(self) -> list[dict[str, Any]]:
        """Return Corosync's node list with the IDs that the discovered nodes already have."""
        return with_known_ids(self["topology"]["nodes"], self._hostvars, self["stack"])

    def safety_constraints(self) -> str:
        """Return the constraints that status checks, in crmsh syntax."""
        streaming = self["capabilities"]["streaming"]
        return "\n".join(map(str, for_streaming(self["topology"]["virtual"]) if streaming else for_drbd()))

    def export_primitives(self) -> list[dict[str, str]]:
        """Return the CIB resources of the NFS exports."""
        return export_primitives(self["service"].get("exports", ()) if self["service"] else ())

    def _fence_devices(self) -> list[dict[str, Any]]:
        return [vars(device) for device in devices_of(self["topology"]["fence_devices"])]

    def fence_delay(self) -> int:
        """Return the seconds that let the primary win a fence race."""
        return fence_delay(self._fence_devices())

    def fence_topology(self) -> dict[str, list[dict[str, Any]]]:
        """Return the fence levels for both cases, because only a deploy finds out whether the watchdogs work."""
        devices = self._fence_devices()
        return {
            "without_watchdog": fence_topology(devices),
            "with_watchdog": fence_topology(devices, self["topology"]["database"]),
        }

    def patroni_layout(self) -> dict[str, Any]:
        """Return where Patroni and ZooKeeper listen."""
        return patroni_layout(self["patroni"], self["topology"])

    def etcd_layout(self) -> dict[str, Any]:
        """Return where etcd runs; empty without it."""
        return etcd_layout.layout(self["etcd"], self["servers"], lease=self["capabilities"]["lease"])

    def peer(self, method: str = site.PHYSICAL) -> dict[str, Any]:
        """Return the other site; empty without one."""
        found = site.layout(self["standby_of"], self["standby_cluster"], method)
        return {**found, "ca": authority(found["ca"], read_text)} if found.get("ca") else found

    def move(self) -> dict[str, Any]:
        """Return the other side of a logical move; empty without one."""
        return self.peer(site.LOGICAL)

    def replica_variables(self) -> dict[str, Any]:
        """Return the variables that this replica takes from the nodes."""
        own, node = self._hostvars[self._host], self._first_node()
        names = replicas.SHARED if self._host in self._group("replica") else ()
        return {name: node[name] for name in names if name in node and name not in own}

    def replica_settings(self) -> dict[str, Any]:
        """Return the PostgreSQL settings of this replica."""
        if self._host not in self._group("replica"):
            return {}
        node = _values(self._first_node(), "postgresql_settings")["postgresql_settings"]
        return replicas.settings_of(_plain(node), self["postgresql_settings"], self["major_version"])

    def repositories(self) -> dict[str, Mapping[str, Any]]:
        """Return the settings of each backup repository, by its stanza."""
        return by_stanza(self["backup"], self["cluster_name"])

    def copy_target(self) -> dict[str, Any]:
        """Return the moment at which a new cluster copies another's backup."""
        return asdict(site.copy_target(self["copy_of"]))

    def proxies(self) -> dict[str, Any]:
        """Return which proxies run where."""
        return proxies(self["topology"], self._first_node())

    def local_proxies(self) -> list[str]:
        """Return the proxies of this host."""
        layout = self["proxies"]
        return [name for name in proxy_layout.PROXIES if layout[name] and self._host in layout["hosts"]]

    def proxy_access(self) -> dict[str, list[str]]:
        """Return who may use the proxies."""
        return proxy_access(self["proxies"], self._hostvars, self["topology"], self._host)

    def all_poolers(self) -> list[dict[str, Any]]:
        """Return the logins of the user's PgBouncers and ours, once the secrets file has been read."""
        password = self._hostvars["localhost"].get("secrets_values", {}).get("proxy_password", "")
        return [*self["poolers"], *proxy_layout.poolers(self["proxies"], password)]

    def server_names(self) -> list[str]:
        """Return the names in this node's certificate."""
        through_haproxy = self["proxies"]["certificate_names"] if self["proxies"]["haproxy"] else []
        own = tls_names(self._hostvars[self._host])
        return sorted({*self["topology"]["certificate_names"][self._host], *through_haproxy, *own})

    def proxy_names(self) -> list[str]:
        """Return the names in a proxy's certificate."""
        return sorted({"DNS:localhost", *self["proxies"]["certificate_names"], *tls_names(self._first_node())})

    def own_tls(self) -> dict[str, str]:
        """Return the user's certificate for this host."""
        return own_tls(self["tls"])

    def authorities(self) -> str:
        """Return the authorities of the user's certificates."""
        return authorities(self._hostvars, [host["name"] for host in self["topology"]["hosts"]])

    def health_sources(self) -> list[str]:
        """Return who may use the health endpoints."""
        return health_sources(self["topology"], self["client_networks"] + self["monitors"], self["poolers"])

    def metrics_sources(self) -> list[str]:
        """Return who may read the metrics and use the exporters."""
        return health_sources(self["topology"], self["monitors"])

    def service_ports(self) -> list[dict[str, Any]]:
        """Return this host's firewall rules for monitoring, backups and the other site."""
        values = {name: self[name] for name in ("health_port", "monitoring", "backup")}
        allowed = self["health_sources"], self["metrics_sources"]
        rules = firewall(self["topology"], self._host, values, *allowed)
        if self["control_port"] and self._host in self["topology"]["database"]:
            nodes = self["topology"]["database_addresses"]
            rules.append({"name": "control", "protocol": "tcp", "ports": [str(self["control_port"])], "sources": nodes})
        if (sources := (self["peer"] or self["move"]).get("sources")) and self._host in self["topology"]["database"]:
            port = str(self._first_node().get("postgresql_port", 5432))
            rules.append({"name": "peer", "protocol": "tcp", "ports": [port], "sources": sources})
        return rules

    def package_source(self) -> dict[str, str]:
        """Return the nodes' source of packages, which the proxy hosts and the repository host share."""
        node, names = self._first_node(), ("packages_from", "pgdg_mirror", "pgdg_key")
        return {name: node[f"postgresql_{name}"] for name in names if f"postgresql_{name}" in node}

    def major_version(self) -> int:
        """Return the major version of PostgreSQL that the inventory asks for; 0 for the distribution's own."""
        written = str(self._first_node().get("postgresql_version", ""))
        return int(written) if written.isdecimal() else 0

    def tool_packages(self) -> list[str]:
        """Return the packages on this host whose output is parsed."""
        topology, capabilities = self["topology"], self["capabilities"]
        is_node = self._host in topology["database"]
        with_patroni = capabilities["manager"] == "patroni"
        used = {
            **dict.fromkeys(("corosync", "crmsh", "pacemaker"), is_node and capabilities["corosync"]),
            "drbd-utils": is_node and self._uses_drbd(),
            "etcd-server": self._host in self["etcd_layout"].get("members", ()),
            "haproxy": "haproxy" in self["local_proxies"],
            "patroni": is_node and with_patroni,
            "pgbackrest": self["backup"] and (is_node or self._host == topology["backup"]),
            "pgbouncer": "pgbouncer" in self["local_proxies"],
            "pgpool2": "pgpool" in self["local_proxies"],
            "zookeeper": with_patroni and not self["etcd"] and self._host in self["patroni_layout"]["zookeeper"],
        }
        return [package for package, is_used in used.items() if is_used]

    def ports(self) -> list[dict[str, Any]]:
        """Return the ports of all hosts."""
        return [asdict(port) for port in ports(self, self._first_node())]

    def vips(self) -> list[str]:
        """Return every VIP."""
        return [*self["virtual_addresses"].values(), *filter(None, [self["proxy_vip"]])]

    def output_path(self) -> str:
        """Return the output directory as an absolute path: a module would resolve it from the playbook's directory."""
        return str(Path(self["output_directory"]).expanduser().resolve())

    def expected(self) -> dict[str, Any]:
        """Return the state that the status compares the cluster with."""
        topology, sources = self["topology"], self._context["ansible_inventory_sources"]
        with_device = list(dict.fromkeys(device["server"] for device in topology["fence_devices"]))
        program = str(Path(sys.executable).with_name("ansible-playbook"))
        playbooks = str(PLAYBOOKS.resolve())
        return {
            "cluster": self["cluster_name"],
            "stack": self["stack"],
            "mode": self["replication_mode"],
            "virtual": self["virtual_addresses"],
            "vote": topology["vote"] or "",
            "fenced": topology["database"] if self["watchdog"] else with_device,
            "accept_split_brain": self["accept_split_brain"],
            "etcd": bool(self["etcd"]),
            "zones": topology["zones"],
            "command": how_to_call(playbooks, program, sources, self["playbook_options"], os.environ.get("PWD")),
        }


DERIVED = (
    "leaving", "servers", "topology", "capabilities", "timeouts", "proxies", "local_proxies", "proxy_access",
    "all_poolers", "server_names", "proxy_names", "own_tls", "authorities", "health_sources", "service_ports",
    "package_source", "ports", "vips", "output_path", "expected", "etcd_layout", "peer", "repositories",
    "copy_target", "move", "metrics_sources", "drbd_exposed_on", "corosync_nodes", "safety_constraints",
    "export_primitives", "fence_delay", "fence_topology", "patroni_layout", "replica_variables", "replica_settings",
    "major_version", "tool_packages",
)  # fmt: skip
KEYS = (*VARIABLES, *DERIVED)


@pass_context
def resolved(context: Context, keys: str | Iterable[str], late: Iterable[str] = ()) -> Any:
    """Return one key, those of a list that can be resolved, or with ``*`` all, of which some may be undefined."""
    if isinstance(keys, str) and keys != "*":
        return Resolver(context, known=context["pgha_config"]).compute(keys)
    resolver, found = Resolver(context, late), {}
    for key in KEYS if keys == "*" else keys:
        try:
            found[key] = resolver[key]
        # Whatever it is, it is raised again by the task that needs this key.
        except Exception as error:  # pylint: disable=broad-exception-caught
            if keys == "*":
                found[key] = context.environment.undefined(hint=f"pgha_config.{key}: {error}")
    return found


def with_known_ids(nodes: list[dict[str, Any]], hostvars: Any, stack: str) -> list[dict[str, Any]]:
    """Return Corosync's node list with the IDs that the discovered nodes already have."""
    names = [node["name"] for node in nodes]
    if not (known := known_ids(hostvars, [name for name in names if name in hostvars], stack)):
        return nodes
    ids = numbered(names, known)
    return [{**node, "id": ids[node["name"]]} for node in nodes]


def health_sources(
    topology: Mapping[str, Any], networks: Sequence[str], poolers: Sequence[Mapping[str, Any]] = ()
) -> list[str]:
    """Return the addresses and networks that may use the health endpoints."""
    # A node may use a VIP as its source address. A pooler that is given by name has to be listed as a monitor.
    own = [*topology["all_addresses"], *(one["address"] for one in topology["virtual"].values())]
    proxies = [spellings.address(one["host"]) for one in poolers if spellings.interface(one.get("host"))]
    return list(dict.fromkeys([*own, *proxies, *networks]))


def normalise(value: Any, name: str) -> Any:
    """Return the canonical form of the value of ``pgha_<name>``."""
    with filter_errors():
        return inventory_variables.normalise(name, value)


@pass_context
def normalise_or_default(context: Context, value: Any, name: str) -> Any:
    """Like :func:`normalise`, but a variable that is not set gets its default unless it is required."""
    if isinstance(value, Undefined):
        # One that is set to a template which fails is undefined too. Ansible raises its error when the result is used.
        if name not in VARIABLES or VARIABLES[name].required or PREFIX + name in context:
            return value
        # Ansible's own filter distinguishes an undefined variable from a failed template or vault decryption.
        default: Callable[..., Any] = context.environment.filters["default"]
        if isinstance(value := default(value, None), Undefined):
            return value
    found = normalise(value, name)
    if found and VARIABLES[name].read is readers.node:
        return readers.as_in_inventory(found, context.get("groups", {}).get("pgha_database", ()))
    return found


def timeouts(
    tolerance: Any,
    *,
    stack: str | None = None,
    ping_targets: int = 1,
    variables: Mapping[str, Any] | None = None,
    settings: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return the timeouts of one node. Invalid explicit values are left for inventory validation to report."""
    explicit, _wrong = explicit_of({} if variables is None else variables, settings or {})
    with filter_errors():
        seconds = tolerance_of(tolerance)
    profile = stack_named(stack).inventory_rules.timeouts
    return asdict(derive(seconds, explicit, profile=profile, ping_targets=int(ping_targets)))


def cluster_topology(
    listed: list[dict[str, Any]],
    networks: dict[str, str],
    virtual_addresses: dict[str, str],
    known: dict[str, int] | None = None,
) -> dict[str, Any]:
    """Return nodes, peers, addresses and fence devices of a cluster."""
    with filter_errors():
        return topology(
            [canonical_server(server) for server in listed],
            canonical("networks", networks),
            canonical("virtual_addresses", virtual_addresses),
            known,
        )


def _shorter(path: str, start: str) -> str:
    relative = os.path.relpath(path, start)
    return min(relative, path, key=len)


def how_to_call(
    directory: str, program: str, sources: Sequence[str], options: str = "", start: str | None = None
) -> str:
    """Return the command with which the operator runs a playbook of that directory, up to the playbook's name."""
    start = str(Path.cwd()) if start is None else start
    inventories = " ".join(f"-i {_shorter(source, start)}" for source in sources)
    installed = (Path(directory).parent / "MANIFEST.json").exists()
    prefix = "pgha.cluster." if installed else f"{_shorter(directory, start)}/"
    return " ".join(word for word in (_shorter(program, start), inventories, options.strip(), prefix) if word)


def _values(variables: Mapping[str, Any], *names: str) -> dict[str, Any]:
    """Return the canonical values of variables; one that is undefined has its default."""
    return {name: canonical(name, variables.get(f"pgha_{name}")) for name in names}


def proxies(topology: Mapping[str, Any], variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return which proxies run where."""
    names = ("proxy_vip", "virtual_addresses", "networks", "service", "replica_port")
    values = _values(variables, *proxy_layout.PROXIES, *names)
    return proxy_layout.layout(topology, values, int(variables.get("postgresql_port") or 5432))


def proxy_access(
    layout: Mapping[str, Any], hostvars: Mapping[str, Any], topology: Mapping[str, Any], host: str = ""
) -> dict[str, list[str]]:
    """Return who may use the proxies, and the rules of ``postgresql_hba`` that they cannot enforce."""
    nodes = [hostvars[name] for name in topology["database"]]
    nodes += [hostvars[name] for name in layout["replicas"] if "postgresql_hba" in hostvars[name]]
    with filter_errors():
        rules = [access.rules_of(entries(node.get("postgresql_hba"))) for node in nodes]
    # The proxies may admit other networks than the nodes do.
    proxy = hostvars[host if host in layout["hosts"] else next(iter(layout["hosts"]), topology["database"][0])]
    networks = _values(proxy, "client_networks")["client_networks"]
    found = access.access(layout, rules, networks, topology["all_addresses"])
    return {**vars(found), "networks": networks, "bypasses": list(dict.fromkeys(map(str, found.bypasses)))}


def hba_bypasses(hostvars: Mapping[str, Any], topology: Mapping[str, Any]) -> list[str]:
    """Return those rules for the status, which has to work whatever is wrong with these variables."""
    with contextlib.suppress(Exception):
        layout = proxies(topology, hostvars[topology["database"][0]])
        return proxy_access(layout, hostvars, topology)["bypasses"] if layout["hosts"] else []
    return []


def own_tls(written: Any) -> dict[str, str]:
    """Return the user's certificate, key and authority as PEM text."""
    with filter_errors():
        return own_certificate(written, read_text)


def tls_names(variables: Mapping[str, Any]) -> list[str]:
    """Return the further names that the inventory wants in a host's certificate."""
    with filter_errors():
        return alternative_names(variables.get("postgresql_tls_names"))


def authorities(hostvars: Mapping[str, Any], names: Sequence[str]) -> str:
    """Return the authorities of the hosts' own certificates, each once."""
    return "".join(dict.fromkeys(own_tls(hostvars[name].get("pgha_tls")).get("ca", "") for name in names))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"_resolved": resolved, "normalise": accept_args_markers(normalise_or_default), "timeouts": timeouts}

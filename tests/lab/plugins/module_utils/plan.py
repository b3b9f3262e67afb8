# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a lab and plans the steps that create or remove it. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations

from .hardware import launcher_command, launcher_options, server_problems, server_volumes
from .model import Lab, Network, Server
from .parse import Container

# An interface name has at most 15 characters, and one interface is named bmc-<lab>.
_LAB_NAME = re.compile(r"[a-z][a-z0-9]{0,10}")
RELEASES = ("bookworm", "trixie", "forky")
_UNIFIED_INIT = ("unshare", "--cgroup", "sh", "-c", "mount -t cgroup2 cgroup2 /sys/fs/cgroup && exec /sbin/init")
"""systemd 258 has dropped cgroup v1. On a hybrid host this gives it the container's own branch of the v2 hierarchy."""


def is_lab_name(name: str) -> bool:
    """Return whether this is a valid lab name. No directory with any other name is ever removed."""
    return _LAB_NAME.fullmatch(name) is not None


@dataclass(frozen=True)
class Step:
    """One command of a plan.

    :ivar server: the steps of one server run in order; those of different servers are independent.
    :ivar creates: the command prints the ID of the container that it creates.
    """

    title: str
    argv: tuple[str, ...]
    server: str = ""
    creates: bool = False


@dataclass(frozen=True)
class Observed:
    """The current state of a lab.

    :ivar containers: by name.
    :ivar bmc_addresses: None when the interface does not exist.
    :ivar power: server name to the output of ``server NAME status``, split into words.
    :ivar bmc: server name to the output of ``bmc NAME status``.
    """

    containers: Mapping[str, Container]
    bmc_addresses: frozenset[str] | None
    power: Mapping[str, tuple[str, ...]]
    bmc: Mapping[str, str]


def _subnet(network: Network) -> ipaddress.IPv4Network | None:
    try:
        return ipaddress.IPv4Network(network.subnet)
    except ValueError:
        return None


def _address_problems(lab: Lab) -> Iterable[str]:
    subnets = {network.name: _subnet(network) for network in lab.networks}
    seen: dict[str, str] = {network.gateway: "this host" for network in lab.networks if _subnet(network)}
    bmc_network = "management" if "management" in subnets else "public"
    for server in lab.servers:
        for network, address in [*server.addresses.items(), (bmc_network, server.bmc_address)]:
            what = f"{server.name}'s BMC" if address == server.bmc_address else f"{server.name} ({network})"
            subnet = subnets.get(network)
            if network not in subnets:
                yield f"{what} has an address on {network}, which is not a network of the lab"
                continue
            try:
                parsed = ipaddress.IPv4Address(address)
            except ValueError:
                yield f"{address!r} is not an IPv4 address: {what}"
                continue
            if subnet and (parsed not in subnet or parsed in (subnet.network_address, subnet.broadcast_address)):
                yield f"{address} of {what} is not a usable address of {subnet}"
            if address in seen:
                yield f"{address} is used twice: by {seen[address]} and by {what}"
            seen[address] = what


def lab_problems(lab: Lab) -> list[str]:
    """Return the problems with a lab's own settings."""
    problems = []
    if not is_lab_name(lab.name):
        problems.append(f"lab_name {lab.name!r}: use up to 11 lower-case letters and digits, a letter first")
    if lab.release not in RELEASES:
        problems.append(f"lab_release {lab.release!r}: use one of {', '.join(RELEASES)}")
    if not lab.servers:
        problems.append("the lab has no servers")
    problems += [
        f"{network.subnet!r} of the network {network.name} is not an IPv4 network such as 10.78.0.0/24"
        for network in lab.networks
        if _subnet(network) is None
    ]
    subnets = [(network.name, subnet) for network in lab.networks if (subnet := _subnet(network))]
    problems += [
        f"the networks {name} ({subnet}) and {other} ({other_subnet}) overlap"
        for (name, subnet), (other, other_subnet) in combinations(subnets, 2)
        if subnet.overlaps(other_subnet)
    ]
    return [*problems, *server_problems(lab), *_address_problems(lab)]


def collisions(
    lab: Lab,
    others: Sequence[Lab],
    routes: Sequence[ipaddress.IPv4Network],
    podman: Mapping[str, Sequence[ipaddress.IPv4Network]],
) -> list[str]:
    """Return which of the lab's subnets are taken by another lab, another podman network or a route."""
    own = {network.podman for network in lab.networks}
    problems = []
    for network in lab.networks:
        subnet = _subnet(network)
        if subnet is None:
            continue
        holders = [
            other.name
            for other in others
            for taken in other.networks
            if (other_subnet := _subnet(taken)) and subnet.overlaps(other_subnet)
        ]
        if holders:
            problems.append(f"{subnet} ({network.name}) belongs to the lab {holders[0]}")
        elif taken_by := [
            name for name, taken in podman.items() if name not in own and any(map(subnet.overlaps, taken))
        ]:
            problems.append(f"{subnet} ({network.name}) belongs to podman's network {taken_by[0]}")
        elif taken_by := [str(route) for route in routes if subnet.overlaps(route)]:
            problems.append(f"{subnet} ({network.name}) is in use: this host has a route to {taken_by[0]}")
    return problems


def differences(recorded: Lab, wanted: Lab, drop: Sequence[str] = ()) -> list[str]:
    """Return the differences that prevent converting an existing lab to the desired one.

    Adding servers is allowed.

    :param drop: servers that may be removed.
    """
    problems = []
    if recorded.release != wanted.release:
        problems.append(f"its release is {recorded.release}, not {wanted.release}")
    if recorded.networks != wanted.networks:
        has, wants = (", ".join(network.subnet for network in lab.networks) for lab in (recorded, wanted))
        problems.append(f"its networks are {has}, not {wants}")
    servers = {server.name: server for server in wanted.servers}
    if any(server.name in servers and server != servers[server.name] for server in recorded.servers):
        problems.append("its servers differ in addresses, kind, memory or disks")
    extra = [server.name for server in recorded.servers if server.name not in servers and server.name not in drop]
    if extra:
        problems.append(f"it also has {', '.join(extra)}; list a server in lab_drop to remove it with its data")
    return problems


@dataclass(frozen=True)
class ServerTemplate:
    """The settings shared by all new servers of a lab.

    :ivar runtime: the container runtime that works on this host; runc with hybrid cgroups.
    :ivar shares: the CPU weight of each server; the default of a cgroup is 1024.
    :ivar guest: the volume that machines boot from.
    """

    image: str
    runtime: str
    shares: int
    guest: str = ""


def create_argv(lab: Lab, server: Server, template: ServerTemplate) -> tuple[str, ...]:
    """Return the command that creates a server without starting it.

    The server manages its own /etc/hosts. Its journal is stored on the host, so that it can be read after a power cut.
    The explicit ulimits keep podman from raising any, which a containerised host may forbid.

    Under podman's own parent cgroup, all containers together would have the CPU weight of one host session, such as one
    Ansible worker, and a busy controller would make the cluster miss its timeouts. So each server gets a top-level
    cgroup with its own weight.
    """
    directory = f"{lab.directory}/{server.name}"
    networks = {network.name: network for network in lab.networks}
    init = _UNIFIED_INIT if (lab.release, template.runtime) == ("forky", "runc") else ()
    return (
        *(
            "podman",
            "--runtime",
            template.runtime,
            "create",
            "--name",
            lab.container(server),
            "--hostname",
            server.name,
        ),
        *("--label", f"pgha.lab={lab.name}", "--label", f"pgha.release={lab.release}"),
        *("--pidfile", f"{directory}/pid", "--privileged", "--no-hosts"),
        *("--ulimit", "nofile=20000:20000", "--ulimit", "nproc=30000:30000", "--shm-size", "1g"),
        *(("--cgroup-parent", "/") if template.runtime == "runc" else ()),
        *("--cpu-shares", str(template.shares)),
        *(
            word
            for network, address in server.addresses.items()
            for word in (
                "--network",
                f"{networks[network].podman}:ip={address},mac={lab.hardware_address(server, network)}"
                f",interface_name={networks[network].interface}",
            )
        ),
        *(word for mount in server_volumes(lab, server) for word in ("--volume", mount)),
        *(launcher_options(lab, server, template.guest) if server.is_machine else ("--systemd=always",)),
        template.image,
        *(launcher_command(lab, server) if server.is_machine else init),
    )


def _server_steps(lab: Lab, server: Server, seen: Observed, template: ServerTemplate) -> Iterable[Step]:
    name = server.name
    program = f"{lab.directory}/server"
    power = seen.power.get(name, ("off",))
    if lab.container(server) not in seen.containers:
        yield Step(f"create {name}", create_argv(lab, server, template), name, creates=True)
    if "frozen" in power:
        yield Step(f"thaw {name}", (program, name, "thaw"), name)
    for word in power:
        if word.startswith("cut:"):
            yield Step(f"plug {name} into {word[4:]}", (program, name, "plug", word[4:]), name)
    if "on" not in power:
        yield Step(f"power on {name}", (program, name, "on"), name)
    if seen.bmc.get(name) == "stale":
        yield Step(f"stop the outdated BMC of {name}", (f"{lab.directory}/bmc", name, "stop"), name)
    if seen.bmc.get(name) != "on":
        yield Step(f"start the BMC of {name}", (f"{lab.directory}/bmc", name, "start"), name)


def present_plan(lab: Lab, seen: Observed, template: ServerTemplate) -> list[Step]:
    """Return the steps until every server is on, thawed and connected, and its BMC responds."""
    steps = []
    device = lab.bmc_interface
    if seen.bmc_addresses is None:
        steps.append(Step(f"create {device}", ("ip", "link", "add", "name", device, "up", "type", "bridge")))
    steps += [
        Step(
            f"add the address {server.bmc_address} to {device}",
            ("ip", "address", "add", f"{server.bmc_address}/32", "dev", device),
        )
        for server in lab.servers
        if server.bmc_address not in (seen.bmc_addresses or ())
    ]
    for server in lab.servers:
        steps += _server_steps(lab, server, seen, template)
    return steps


def _healing(lab: Lab, seen: Observed, names: Iterable[str]) -> list[Step]:
    """podman cannot remove a container whose processes wait for a hung disk."""
    sick = (name for name in names if "sick" in seen.power.get(name, ()))
    return [Step(f"heal {name}", (f"{lab.directory}/server", name, "heal")) for name in sick]


def _stop_bmc(lab: Lab, name: str) -> Step:
    return Step(f"stop the BMC of {name}", (f"{lab.directory}/bmc", name, "stop"))


def _remove(container: str) -> Step:
    return Step(f"remove {container}", ("podman", "rm", "--force", "--volumes", "--time", "0", container))


def drop_plan(lab: Lab, seen: Observed, names: Sequence[str]) -> list[Step]:
    """Return the steps that remove some servers from a lab."""
    steps = _healing(lab, seen, names)
    for server in (server for server in lab.servers if server.name in names):
        if seen.bmc.get(server.name, "off") != "off":
            steps.append(_stop_bmc(lab, server.name))
        if lab.container(server) in seen.containers:
            steps.append(_remove(lab.container(server)))
        if server.bmc_address in (seen.bmc_addresses or ()):
            delete = ("ip", "address", "delete", f"{server.bmc_address}/32", "dev", lab.bmc_interface)
            steps.append(Step(f"remove the address {server.bmc_address}", delete))
    return steps


def absent_plan(lab: Lab, seen: Observed) -> list[Step]:
    """Return the steps that remove a lab, even a partial one."""
    steps = [_stop_bmc(lab, name) for name, state in seen.bmc.items() if state != "off"]
    steps += _healing(lab, seen, seen.power)
    steps += map(_remove, seen.containers)
    if seen.bmc_addresses is not None:
        steps.append(Step(f"remove {lab.bmc_interface}", ("ip", "link", "delete", "dev", lab.bmc_interface)))
    return steps

# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The immutable model of a lab: networks, servers and BMCs."""

from __future__ import annotations

import hashlib
import ipaddress
import itertools
import uuid
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any

# An arbitrary UUID namespace for the hardware identities of lab servers.
_IDENTITIES = uuid.UUID("9a5f6d0e-5d3c-4a5e-9d6e-6f1a5d0c7b42")


@dataclass(frozen=True)
class Network:
    """One network of a lab. Its bridge has the first address, through which the servers reach the host.

    :ivar name: public, replication or management.
    :ivar subnet: in CIDR notation.
    :ivar podman: podman's name for it.
    :ivar interface: the name of the servers' interface on it.
    """

    name: str
    subnet: str
    podman: str
    interface: str

    @property
    def gateway(self) -> str:
        """The host's address on the network."""
        return str(next(ipaddress.IPv4Network(self.subnet).hosts()))


@dataclass(frozen=True)
class Disk:
    """An additional disk of a machine.

    :ivar shared: all servers with a disk of this name share it.
    :ivar server: the machine that exports it over iSCSI; empty for a local disk.
    """

    name: str
    megabytes: int = 0
    shared: bool = False
    server: str = ""


@dataclass(frozen=True)
class Server:
    """One lab server.

    :ivar addresses: network name to address.
    :ivar bmc_address: the address of its BMC.
    :ivar kind: container, which uses the host's kernel, or machine, which has its own.
    :ivar memory: in MiB; a container has no limit.
    :ivar disks: of a machine, in the order of their devices.
    """

    name: str
    addresses: Mapping[str, str]
    bmc_address: str
    bmc_port: int
    bmc_username: str
    kind: str = "container"
    memory: int = 1024
    disks: tuple[Disk, ...] = ()

    @property
    def is_machine(self) -> bool:
        """Whether it has its own kernel."""
        return self.kind == "machine"

    @property
    def built_in(self) -> tuple[Disk, ...]:
        """Its local disks, as opposed to iSCSI disks."""
        return tuple(disk for disk in self.disks if not disk.server)


def server_of(data: Mapping[str, Any]) -> Server:
    """Read a server from plain data. Unknown keys are ignored, and the default kind is container."""
    return Server(
        name=data["name"],
        addresses=dict(data["addresses"]),
        bmc_address=str(data["bmc_address"]),
        bmc_port=int(data.get("bmc_port") or 623),
        bmc_username=str(data.get("bmc_username") or "admin"),
        kind=str(data.get("kind") or "container"),
        memory=int(data.get("memory") or 1024),
        disks=tuple(
            Disk(
                str(disk["name"]),
                int(disk.get("megabytes") or 0),
                bool(disk.get("shared")),
                str(disk.get("server") or ""),
            )
            for disk in data.get("disks") or ()
        ),
    )


def is_unambiguous(identity: uuid.UUID) -> bool:
    """Return whether a UUID in SMBIOS byte order is invalid in IPMI byte order.

    BMCs use either order, and ipmitool picks the one that yields a known UUID version (1 to 5). It may show a UUID that
    is valid both ways incorrectly.
    """
    version_in_ipmi_order = identity.bytes_le[::-1][6] >> 4
    return not 1 <= version_in_ipmi_order <= 5


@dataclass(frozen=True)
class Lab:
    """The desired state of a lab, as recorded in its claim file."""

    name: str
    directory: str
    release: str
    networks: tuple[Network, ...]
    servers: tuple[Server, ...]

    @property
    def bmc_interface(self) -> str:
        """The host interface with the addresses of the lab's BMCs.

        It is a bridge without ports. podman removes a network's own bridge when its last server stops, but a BMC must
        respond while its server is off.
        """
        return f"bmc-{self.name}"

    def container(self, server: Server) -> str:
        """Podman's name of a server."""
        return f"pgha-{self.name}-{server.name}"

    def identity(self, server: Server) -> uuid.UUID:
        """The hardware UUID of a server, which both the server and its BMC report."""
        return next(
            candidate
            for number in itertools.count()
            if is_unambiguous(candidate := uuid.uuid5(_IDENTITIES, f"{self.name}/{server.name}/{number}"))
        )

    def hardware_address(self, server: Server, network: str) -> str:
        """The locally administered MAC address of a server's interface.

        It is stable across reboots. Otherwise peers with the old address in their ARP cache would lose several seconds.
        """
        digest = hashlib.sha256(f"{self.name}/{server.name}/{network}".encode()).hexdigest()
        return ":".join(["02", *(digest[offset : offset + 2] for offset in range(0, 10, 2))])

    def as_claim(self) -> dict[str, Any]:
        """Return what is recorded on disk."""
        return asdict(self) | {
            "networks": [asdict(network) for network in self.networks],
            "servers": [asdict(server) for server in self.servers],
        }

    def as_result(self) -> dict[str, Any]:
        """Return plain data for playbooks, including all derived values."""
        claim = self.as_claim()
        for data, network in zip(claim["networks"], self.networks, strict=True):
            data["gateway"] = network.gateway
        for data, server in zip(claim["servers"], self.servers, strict=True):
            data["container"] = self.container(server)
            data["identity"] = str(self.identity(server))
        return claim | {"bmc_interface": self.bmc_interface}


def lab_of(data: Mapping[str, Any]) -> Lab:
    """Read a lab from plain data, such as a claim file or a result. Unknown keys are ignored."""
    return Lab(
        name=data["name"],
        directory=data["directory"],
        release=data["release"],
        networks=tuple(
            Network(**{key: network[key] for key in ("name", "subnet", "podman", "interface")})
            for network in data["networks"]
        ),
        servers=tuple(map(server_of, data["servers"])),
    )


def wanted_lab(
    name: str, directory: str, release: str, networks: Mapping[str, str], servers: list[Mapping[str, Any]]
) -> Lab:
    """Build a lab from inventory values, without validating them."""
    return Lab(
        name=name,
        directory=directory,
        release=release,
        networks=tuple(
            Network(name=network, subnet=str(subnet), podman=f"pgha-{name}-{network}", interface=f"eth{number}")
            for number, (network, subnet) in enumerate(networks.items())
        ),
        servers=tuple(map(server_of, servers)),
    )

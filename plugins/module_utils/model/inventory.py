# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory as validation sees it, and the problems that validation finds.

Pure. The values are normalised but not yet validated, so they can be of any type.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

Host = Mapping[str, Any]
"""One element of ``pgha_config.servers``."""

# Management comes first, because the witness is needed exactly when the public network is cut.
WITNESS_NETWORKS = ("management", "public", "replication")
PORTS = range(1024, 65536)
"""The ports that a variable may choose."""


@dataclass(frozen=True)
class Problem:
    """One error in an inventory.

    :ivar where: the host and the variable.
    :ivar what: the error, and how to correct it.
    """

    where: str
    what: str

    def __str__(self) -> str:
        return f"{self.where}: {self.what}"


@dataclass(frozen=True)
class Inventory:
    """The hosts and variables of one cluster.

    :ivar values: the cluster-wide variables without the prefix ``pgha_``, with defaults for the missing ones.
    """

    hosts: Sequence[Host]
    values: Mapping[str, Any]

    @property
    def nodes(self) -> list[Host]:
        """The hosts of the group ``pgha_database``."""
        return [host for host in self.hosts if host.get("role") == "database"]

    @property
    def witnesses(self) -> list[Host]:
        """The hosts of the group ``pgha_vote``."""
        return [host for host in self.hosts if host.get("role") == "vote"]

    @property
    def replicas(self) -> list[Host]:
        """The hosts of the group ``pgha_replica``."""
        return [host for host in self.hosts if host.get("role") == "replica"]

    @property
    def proxies(self) -> list[Host]:
        """The hosts of the group ``pgha_proxy``, which may also be nodes or the witness."""
        return [host for host in self.hosts if host.get("proxy")]

    @property
    def unfenced(self) -> list[str]:
        """The names of the nodes that have no fence device."""
        return [str(node.get("name")) for node in self.nodes if not node.get("fence_devices")]


def mapping(value: Any) -> Mapping[str, Any]:
    """Return a mapping unchanged, and an empty one for a value of the wrong type, which another check reports."""
    return value if isinstance(value, Mapping) else {}


def is_number_in(value: Any, allowed: range) -> bool:
    """Return whether a value is a whole number in a range. A boolean is none."""
    # A range would be searched element by element for one of Ansible's subclasses of int.
    return isinstance(value, int) and not isinstance(value, bool) and int(value) in allowed


def among(where: str, words: Iterable[Any], allowed: Sequence[str]) -> Iterator[Problem]:
    """Report each keyword that is not allowed."""
    for word in words:
        if word not in allowed:
            yield Problem(where, f"{word!r} is unknown; valid values are {', '.join(allowed)}")


def addresses_of(host: Host) -> Mapping[str, Any]:
    """Return a host's addresses by network name."""
    return mapping(host.get("addresses"))


def witness_network(witness: Host, nodes: Sequence[Host]) -> str:
    """Return the network over which the nodes reach the witness.

    That is its first network that all nodes share, or else its first network; empty if it has none.
    """
    own = [name for name in WITNESS_NETWORKS if name in addresses_of(witness)]
    shared = [name for name in own if all(name in addresses_of(node) for node in nodes)]
    return next(iter(shared + own), "")

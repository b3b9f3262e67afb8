# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory rules of the stacks ``keepalived`` and ``vote``, on which pgha-agent decides.

Pure.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import ClassVar

from ...common.timeouts import Profile
from ...model.capabilities import capabilities_of
from ...model.inventory import PORTS, Host, Inventory, Problem, addresses_of, witness_network
from .base import InventoryRules

QNETD_PORT = 5403
MAX_NODES = 7
BECOMES_WITNESS = "A node that remove_standby.yml removes can become the witness: put it into this group too"


def _fencing_problems(inventory: Inventory, *, can_use_etcd: bool) -> Iterator[Problem]:
    """S5: before a primary runs without its synchronous standby, it has to prove that the standby cannot take over."""
    unfenced = ", ".join(inventory.unfenced)
    if unfenced and inventory.values["replication_mode"] != "strict" and not inventory.values["etcd"]:
        etcd = "set pgha_etcd: true, " if can_use_etcd else ""
        yield Problem(
            "pgha_fence_devices",
            f"{unfenced} cannot be powered off by another node, and in sync mode the primary runs without its "
            f"synchronous standby only once that is proven to be off. Add a fence device to each node, {etcd}or set "
            "pgha_replication_mode: strict, which blocks writes while either node is down",
        )
    elif unfenced and len(inventory.unfenced) < len(inventory.nodes):
        yield Problem("pgha_fence_devices", f"is empty only on {unfenced}; set it on both nodes or on neither")


def _elects(inventory: Inventory) -> bool:
    return capabilities_of(inventory.values["stack"], len(inventory.nodes)).election


def _election_problems(inventory: Inventory) -> Iterator[Problem]:
    """Every node is a member of etcd, and a witness makes their number odd."""
    nodes, witnesses = len(inventory.nodes), len(inventory.witnesses)
    if not 1 <= nodes <= MAX_NODES:
        yield Problem(
            "pgha_database",
            f"has {nodes} nodes; the stack vote takes 1 to {MAX_NODES}, because each is a member of etcd",
        )
    elif not inventory.values["etcd"]:
        yield Problem("pgha_database", f"has {nodes} node(s); any number but two needs pgha_etcd: true")
    elif nodes % 2 and witnesses:
        yield Problem(
            "pgha_vote",
            f"must be empty with {nodes} node(s): a witness would make the number of etcd's members even, which "
            "survives no more failures. Take the host out of this group",
        )
    elif not nodes % 2 and witnesses != 1:
        yield Problem(
            "pgha_vote",
            f"has {witnesses} host(s); {nodes} nodes need exactly one witness, or a split into halves would leave "
            f"neither with a majority in etcd. {BECOMES_WITNESS}",
        )
    if nodes == 1 and inventory.values["replication_mode"] == "strict":
        yield Problem("pgha_replication_mode", "strict needs a standby, and there is only one node; use sync")


class AgentRules(InventoryRules):
    """A pair needs a witness, and fence devices, etcd or the mode ``strict``. An election needs etcd."""

    modes = ("sync", "strict")
    refused_modes: ClassVar[Mapping[str, str]] = {
        "async": "pgha-agent promotes a standby only if it has every acknowledged commit; use sync or strict"
    }
    timeouts = Profile(corosync_first=False, agent=True)

    def problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check the number of nodes, the witness and fencing."""
        stack = inventory.values["stack"]
        if _elects(inventory):
            yield from _election_problems(inventory)
        elif len(inventory.nodes) != 2:
            yield Problem(
                "pgha_database",
                f"has {len(inventory.nodes)} node(s); the stack {stack} has exactly two, so none can be added or "
                "removed. Use the stack vote for more",
            )
        yield from self.witness_problems(inventory)
        if inventory.values["accept_split_brain"] is not False:
            yield Problem(
                "pgha_accept_split_brain",
                f"is not supported on the stack {stack}; use pgha_replication_mode: strict instead",
            )
        if not _elects(inventory):
            yield from _fencing_problems(inventory, can_use_etcd=self.can_use_etcd)

    def witness_problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check what lets a node determine whether it is the isolated one."""
        raise NotImplementedError

    def warnings(self, inventory: Inventory) -> Iterator[str]:
        """Warn about the mode ``strict`` and about missing ping targets."""
        if len(inventory.nodes) == 1:
            yield "There is only one node, so nothing takes over when it fails."
            return
        if inventory.values["replication_mode"] == "strict" and not _elects(inventory):
            yield "pgha_replication_mode is strict: while the standby is down, writes wait until it is back."
        # With one network, clients and the witness lose the primary together.
        single = inventory.values["etcd"] and len(inventory.values["networks"]) == 1
        if not inventory.values["ping_targets"] and not single:
            yield (
                "pgha_ping_targets is empty: a primary that clients cannot reach is not detected as long as the nodes "
                "reach each other over another network."
            )

    def forbidden_ping_targets(self, inventory: Inventory) -> Sequence[Host]:
        """Include the witness: pgha-agent already queries it, so its failure would count twice."""
        return inventory.hosts


class KeepalivedRules(AgentRules):
    """VRRP and the ping targets are the witness."""

    uses_keepalived = True

    def witness_problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check that there are ping targets, and no witness host."""
        targets = inventory.values["ping_targets"]
        if not isinstance(targets, list) or not targets:
            yield Problem(
                "pgha_ping_targets",
                "is empty: a node that loses its peer pings these addresses to determine whether it is itself "
                "isolated. List the gateway of the client network, or two such addresses",
            )
        if inventory.witnesses:
            yield Problem("pgha_vote", "is not used by the stack keepalived; leave it empty, or use the stack vote")

    def describe_witness(self, inventory: Inventory) -> str:
        """Name VRRP and the ping targets."""
        return f"VRRP and {', '.join(inventory.values['ping_targets'])}"


class VoteRules(AgentRules):
    """Two nodes have a third host as their witness. Any other number elects the primary through etcd."""

    needs_write_vip = False
    can_use_etcd = True
    has_zones = True

    def without_priorities(self, inventory: Inventory) -> str:
        """A pair has only one standby to choose."""
        return "" if _elects(inventory) else "on the stack vote with two nodes"

    def fenced(self, inventory: Inventory) -> list[str]:
        """An election fences nothing."""
        return [] if _elects(inventory) else super().fenced(inventory)

    def describe_witness(self, inventory: Inventory) -> str:
        """Name the witness, and etcd."""
        return super().describe_witness(inventory) + (", with etcd" if inventory.values["etcd"] else "")

    def witness_problems(self, inventory: Inventory) -> Iterator[Problem]:
        """Check that both nodes can reach exactly one witness, on a usable port."""
        if _elects(inventory):
            return
        if len(inventory.witnesses) != 1:
            yield Problem(
                "pgha_vote",
                f"has {len(inventory.witnesses)} host(s); two nodes need exactly one witness. {BECOMES_WITNESS}",
            )
            return
        witness, port = inventory.witnesses[0], inventory.values["relay_port"]
        if not str(port).isdecimal() or int(port) not in PORTS:
            yield Problem("pgha_relay_port", f"{port!r} is not a port from {PORTS[0]} to {PORTS[-1]}")
        elif int(port) == QNETD_PORT:
            yield Problem("pgha_relay_port", f"{port} is reserved for corosync-qnetd; use another port")
        network = witness_network(witness, inventory.nodes)
        for node in inventory.nodes if network else ():
            if network not in addresses_of(node):
                yield Problem(
                    f"{node.get('name')}: pgha_addresses",
                    f"has no address in the network {network}, which is used to reach the witness "
                    f"{witness.get('name')}; add one, or remove {witness.get('name')} from that network",
                )

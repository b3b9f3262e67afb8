# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs between the stacks for a test; everything else is the same on all of them."""

import abc
import contextlib
import json
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from ansible_collections.pgha.cluster.tests.lab.plugins.module_utils.san import device

from .lab import Server, wait_until


class Stack(abc.ABC):
    """One stack, as the tests need to know it.

    :cvar name: a value of ``pgha_stack``, or a variant of one.
    :cvar service: the service that starts PostgreSQL; without it a node boots without PostgreSQL.
    :cvar deploy_points: the tasks at which a deploy is killed, in order.
    :cvar shared: the VIPs that two nodes may legitimately answer for at the same time.
    :cvar secret_free_commands: commands whose output must contain no secret.
    :cvar places: directories in which no world-readable file may contain a secret.
    :cvar reads_on_standbys: whether a standby answers queries.
    :cvar lease_seconds: how much longer than the others it needs to notice a silent node.
    :cvar reset_command: returns the node ``{0}`` to service after a test and clears its fencing history.
    """

    name: ClassVar[str]
    service: ClassVar[str]
    deploy_points: ClassVar[tuple[str, ...]]
    secret_free_commands: ClassVar[tuple[str, ...]]
    places: ClassVar[tuple[str, ...]]
    shared: ClassVar[tuple[str, ...]] = ()
    reads_on_standbys: ClassVar[bool] = True
    reset_command: ClassVar[str] = ""
    lease_seconds: ClassVar[float] = 0

    def state_command(self, sql: str, peer: str) -> str:
        """Return the command that prints a node's role and its standbys.

        :param sql: the command that queries its PostgreSQL for both.
        :param peer: the other node.
        """
        return sql

    @abc.abstractmethod
    def unsettled(self, servers: Sequence[Server], primary: Server) -> str:
        """Return the pending actions; nodes that look healthy may be about to change roles."""

    @abc.abstractmethod
    def settle(self, servers: Sequence[Server]) -> None:
        """Give the stack some seconds to finish its actions; the caller checks the result."""

    @abc.abstractmethod
    def show(self, server: Server) -> str:
        """Return the stack's status output on a node, for a failure message."""

    @abc.abstractmethod
    def in_switchover(self, server: Server) -> bool:
        """Return whether a switchover has suspended the cluster's own decisions, as seen by this node."""

    @abc.abstractmethod
    def fencing_failed(self, asker: Server, target: Server) -> bool:
        """Return whether one node has tried and failed to fence the other."""


class Pacemaker(Stack):
    """Corosync and Pacemaker."""

    name = "pacemaker"
    service = "pacemaker"
    # Once the first node has data, and while the second is cloned.
    deploy_points: ClassVar[tuple[str, ...]] = ("Configure the cluster", "Rewind or clone the node")
    secret_free_commands: ClassVar[tuple[str, ...]] = ("ps -eo args", "crm configure show", "cibadmin -Q")
    places: ClassVar[tuple[str, ...]] = ("/etc/pgha", "/etc/corosync", "/etc/postgresql")
    reset_command = (
        "crm_attribute --type nodes --node {0} --name standby --delete; stonith_admin --history {0} --cleanup"
    )

    def unsettled(self, servers: Sequence[Server], primary: Server) -> str:
        """Query Pacemaker on the primary."""
        moving = self._moving(primary)
        if moving:
            return f"the cluster manager has not settled: {moving}"
        shown = primary.ssh("crm_mon -1", timeout=15).stdout
        online = f"Online: [ {' '.join(server.name for server in servers)} ]"
        return "" if online in shown else f"not all nodes are online:\n{shown}"

    def settle(self, servers: Sequence[Server]) -> None:
        """Wait until any reachable node reports an idle cluster."""
        with contextlib.suppress(AssertionError):
            wait_until(lambda: any(not self._moving(server) for server in servers), 10, "the manager has nothing to do")

    @staticmethod
    def _moving(server: Server) -> str:
        """Return what Pacemaker is doing or would do now.

        ``crm_resource --wait`` takes seconds on an idle cluster. The simulation does not show the actions of a running
        transition, so the controller's state is queried before and after it.
        """
        state = "crmadmin --quiet --status=$(crmadmin --quiet --dc_lookup)"
        answer = server.ssh(f"{state} && crm_simulate --live-check --simulate && {state}", timeout=15)
        return pending_actions(answer.stdout) if answer.rc == 0 else answer.stderr.strip() or "it has no controller"

    def show(self, server: Server) -> str:
        """Return the output of crm_mon."""
        return server.ssh("crm_mon -1rfA", timeout=30).stdout

    def in_switchover(self, server: Server) -> bool:
        """Check the CIB for the maintenance rule of a switchover."""
        return "pgha-switchover" in server.ssh("cibadmin --query --scope crm_config").stdout

    def fencing_failed(self, asker: Server, target: Server) -> bool:
        """Check the fencing history."""
        return "failed" in asker.ssh(f"stonith_admin --history {target.name} --verbose").stdout


class Drbd(Pacemaker):
    """PostgreSQL on a DRBD device that Pacemaker promotes."""

    name = "drbd"
    deploy_points = ("Create the file system, unless it exists", "Configure the cluster")
    places: ClassVar[tuple[str, ...]] = ("/etc/pgha", "/etc/corosync", "/etc/postgresql", "/etc/drbd.d")
    reads_on_standbys = False

    def state_command(self, sql: str, peer: str) -> str:
        """Query PostgreSQL; a node without it is a standby if its disk is connected and UpToDate."""
        in_sync = "Connected UpToDate/UpToDate"
        connected = f'test "$(drbdadm cstate pgha) $(drbdadm dstate pgha)" = "{in_sync}"'
        return (
            f"if pgrep -x postgres >/dev/null; then ({sql}) && {connected} && echo {peer} streaming sync; "
            f'elif test "$(drbdadm role pgha)" = Secondary/Primary && {connected}; then echo t; fi'
        )

    def show(self, server: Server) -> str:
        """Return the output of crm_mon and DRBD's state."""
        return server.ssh("crm_mon -1rfA; cat /proc/drbd", timeout=30).stdout


class Shared(Drbd):
    """PostgreSQL on a disk that both nodes share."""

    name = "shared"
    places = Pacemaker.places
    disk: ClassVar[str] = "/dev/disk/by-id/lab-data"

    def state_command(self, sql: str, peer: str) -> str:
        """Query PostgreSQL; a node without it is a standby if it can read the disk with direct I/O."""
        reads = f"dd if={self.disk} of=/dev/null bs=4096 count=1 iflag=direct 2>/dev/null"
        return (
            f"if pgrep -x postgres >/dev/null; then ({sql}) && {reads} && echo {peer} streaming sync; "
            f"elif {reads}; then echo t; fi"
        )

    def show(self, server: Server) -> str:
        """Return the output of crm_mon, the mounts, and the owner of the multi-mount protection block."""
        return server.ssh(f"crm_mon -1rfA; mount -t ext4; dumpe2fs -h {self.disk} | grep mmp_", timeout=30).stdout


class San(Shared):
    """A shared disk over iSCSI, which can fence a node by reservation."""

    name = "san"
    disk = device("data")


class Agents(Stack):
    """Two nodes that each run pgha-agent."""

    # Either node may serve reads. Two partitioned nodes cannot agree on which, and with VRRP the preferred one takes a
    # VIP before the other has heard of it.
    shared = ("read",)
    service = "pgha-agent"
    deploy_points = ("Rewind or clone the node",)
    secret_free_commands: ClassVar[tuple[str, ...]] = (
        "ps -eo args",
        "pgha-agent status --json",
        "journalctl --no-pager -o cat -u pgha-agent",
    )
    places: ClassVar[tuple[str, ...]] = (
        "/etc/pgha",
        "/etc/postgresql",
        "/run/pgha-agent",
        "/usr/lib/pgha",
        "/var/lib/pgha-agent",
    )

    def agent_status(self, server: Server) -> dict[str, Any]:
        """Return the status of a node's pgha-agent; empty if it does not respond."""
        answer = server.ssh("pgha-agent status --json", timeout=15)
        try:
            status: dict[str, Any] = json.loads(answer.stdout)
        except ValueError:
            return {}
        return status

    def unsettled(self, servers: Sequence[Server], primary: Server) -> str:
        """Query both agents: one must be primary, and the other ready to take over."""
        statuses = {server.name: self.agent_status(server) for server in servers}
        return unsettled(statuses, primary.name)

    def settle(self, servers: Sequence[Server]) -> None:
        """Wait until both agents are idle."""

        def idle() -> bool:
            statuses = [self.agent_status(server) for server in servers]
            return all(not one or (one["decision"]["action"] == NOTHING and not one["running"]) for one in statuses)

        with contextlib.suppress(AssertionError):
            wait_until(idle, 10, "the agents have nothing to do")

    def show(self, server: Server) -> str:
        """Return the agent's status and the end of its log."""
        return server.ssh(f"hostname; pgha-agent status; journalctl --no-pager -n 30 -u {self.service}").stdout

    def in_switchover(self, server: Server) -> bool:
        """Return whether the primary has offered to hand over."""
        return bool(self.agent_status(server).get("offered"))

    def fencing_failed(self, asker: Server, target: Server) -> bool:
        """Return whether the agent's last fencing request failed."""
        return self.agent_status(asker).get("fenced") == "failed"


class Keepalived(Agents):
    """pgha-agent decides, and keepalived moves the VIPs."""

    name = "keepalived"
    secret_free_commands = (*Agents.secret_free_commands, "journalctl --no-pager -o cat -u keepalived")
    places = (*Agents.places, "/etc/keepalived")


class Vote(Agents):
    """pgha-agent decides, asks the witness, and moves the VIPs itself."""

    name = "vote"


class Patroni(Stack):
    """Patroni on ZooKeeper, without VIPs."""

    name = "patroni"
    service = "patroni"
    deploy_points = ("Rewind or clone the node",)
    secret_free_commands = ("ps -eo args", "cat /etc/patroni/config.yml", "journalctl --no-pager -o cat -u patroni")
    places = ("/etc/pgha", "/etc/patroni", "/etc/postgresql", "/var/lib/pgha")
    lease_seconds = 40

    def unsettled(self, servers: Sequence[Server], primary: Server) -> str:
        """ZooKeeper must have a synchronous standby on record."""
        manager = primary.published().get("manager", {})
        return "" if manager.get("candidates") and manager["role"] == "primary" else f"Patroni reports {manager}"

    def settle(self, servers: Sequence[Server]) -> None:
        """Wait until every member runs in some role."""
        with contextlib.suppress(AssertionError):
            wait_until(lambda: all(one.ssh("pgha check").rc == 0 for one in servers), self.lease_seconds, "no problem")

    def show(self, server: Server) -> str:
        """Return the end of Patroni's log."""
        return server.ssh("hostname; journalctl --no-pager -n 40 -u patroni").stdout

    def in_switchover(self, server: Server) -> bool:
        """Check for the announcement of the playbook."""
        return server.ssh("test -e /run/pgha-node/switchover").rc == 0

    def fencing_failed(self, asker: Server, target: Server) -> bool:
        """Nothing is fenced."""
        raise NotImplementedError


NOTHING = "nothing"
ALL = (Pacemaker(), Keepalived(), Vote(), Drbd(), Shared(), San(), Patroni())
STACKS: Mapping[str, Stack] = {stack.name: stack for stack in ALL}


def pending_actions(answer: str) -> str:
    """Return Pacemaker's pending actions, given the controller's state, a simulation, and its state again."""
    lines = [line.strip() for line in answer.strip().splitlines()] or [""]
    if {lines[0], lines[-1]} != {"S_IDLE"}:
        return f"the controller is in {lines[0]}, then in {lines[-1]}"
    begin, end = lines.index("Executing Cluster Transition:"), lines.index("Revised Cluster Status:")
    return "; ".join(line for line in lines[begin + 1 : end] if line)


def unsettled(statuses: Mapping[str, Mapping[str, Any]], primary: str) -> str:
    """Return what keeps two agents with these statuses from being a primary and a standby that can take over."""
    silent = [name for name, status in statuses.items() if not status]
    if silent:
        return f"the agents of {silent} do not answer"
    wrong: dict[str, Any] = {}
    for name, status in statuses.items():
        # Each reports both sides: a streaming standby that may take over, and a primary that has admitted it.
        wanted = {"role": "primary" if name == primary else "standby", "redundant": len(statuses) > 1, "paused": False}
        wrong |= {f"{name}.{key}": status.get(key) for key, value in wanted.items() if status.get(key) != value}
    terms = {status.get("reign") for status in statuses.values()}
    if len(terms) != 1:
        wrong["terms"] = sorted(terms, key=str)
    return f"the agents have not settled: {wrong}" if wrong else ""

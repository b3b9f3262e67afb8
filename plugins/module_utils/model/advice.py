# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and terms that differ between stacks in messages to the operator."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from .capabilities import Capabilities
from .manager import Membership

RECHECK = "check again in 30 s"
"""How advice begins for a state that usually passes by itself."""


@dataclass(frozen=True)
class Advice:
    """The advice of one stack. ``{name}`` stands for the node. An empty string means that there is no such command.

    :ivar manager: the name of the cluster manager.
    :ivar start: starts the cluster manager on a node.
    :ivar start_with_witness: the same in a cluster with a witness host, if that differs.
    :ivar logs: shows the log of the cluster manager.
    :ivar return_to_service: by membership state, what puts a node back into service.
    :ivar resume: ends cluster-wide maintenance mode.
    :ivar confirm_off: confirms that a lost node is off. Empty if that would also promote a node that may lack commits.
    :ivar confirm_off_without_device: the same for a node that has no fence device.
    :ivar release_writes: the same for a primary whose commits are blocked. ``{primary}`` stands for it.
    :ivar stop_primary: takes one of two primaries out of service.
    :ivar forget_term: makes a node forget that it was primary.
    :ivar clear_fence_failure: clears a failed fencing action.
    :ivar check_witness: checks the service on the witness host.
    :ivar restore_vip: restores a VIP that no node holds. ``{name}`` is the primary, ``{kind}`` the kind of VIP.
    :ivar change_synchronous: makes ``{name}`` the synchronous standby in place of ``{current}``.
    :ivar stale_record: why ``{name}`` cannot be promoted while its data status is not confirmed as current.
    :ivar isolation_effect: the consequence when a node reaches none of the ping targets.
    :ivar offline_means: why a node that is reported as offline acknowledges no commit.
    :ivar witness: what acts as the witness if there is no witness host.
    """

    manager: str
    start: str
    logs: str
    stop_primary: str
    start_with_witness: str = ""
    return_to_service: Mapping[Membership, str] = field(default_factory=dict)
    resume: str = ""
    confirm_off: str = ""
    confirm_off_without_device: str = ""
    release_writes: str = ""
    forget_term: str = ""
    clear_fence_failure: str = ""
    check_witness: str = ""
    restore_vip: str = ""
    change_synchronous: str = ""
    stale_record: str = ""
    isolation_effect: str = ""
    offline_means: str = "it was fenced or shut down cleanly"
    witness: str = "none"


PACEMAKER = Advice(
    manager="Pacemaker",
    start="on {name}: systemctl start corosync pacemaker",
    start_with_witness="on {name}: systemctl start corosync corosync-qdevice pacemaker",
    logs="journalctl -u pacemaker",
    return_to_service={
        Membership.DRAINED: "on {name}: crm node online {name}",
        Membership.MAINTENANCE: "on {name}: crm node ready {name}",
    },
    resume="crm maintenance off",
    confirm_off="on another node: stonith_admin --confirm {name}",
    confirm_off_without_device="on another node: stonith_admin --confirm {name}",
    stop_primary="on the node whose commits you can afford to lose: crm node standby <its name>; "
    "in maintenance mode that stops nothing, so see docs/runbooks/two_primaries.md",
    clear_fence_failure="stonith_admin --history {name} --cleanup",
    check_witness="systemctl status corosync-qnetd; and on each database node: systemctl start corosync-qdevice",
    restore_vip="crm resource cleanup {kind}-address",
    stale_record="pgha-guard has not set pgha-current on {name}: run 'systemctl status pgha-guard' there.",
    isolation_effect="Pacemaker prefers another node as primary",
)
AGENT = Advice(
    manager="pgha-agent",
    start="on {name}: systemctl start pgha-agent",
    logs="journalctl -u pgha-agent",
    return_to_service={Membership.MAINTENANCE: "on {name}: pgha resume"},
    resume="on each node: pgha resume",
    confirm_off_without_device="on the node to be promoted: pgha failover --peer-is-off",
    release_writes="on {primary}: pgha failover --peer-is-off",
    # A paused pgha-agent would not stop PostgreSQL.
    stop_primary="on the node whose commits you can afford to lose: pgha forget --stop && pgha resume",
    forget_term="pgha forget",
    clear_fence_failure="pgha-agent retries automatically",
    restore_vip="on {name}: systemctl restart pgha-agent; if the VIP is still missing: journalctl -u pgha-agent",
    isolation_effect="pgha-agent will not promote it",
)
KEEPALIVED = replace(AGENT, restore_vip="on {name}: systemctl restart keepalived", witness="VRRP and the ping targets")
VOTE = replace(AGENT, check_witness="systemctl status 'pgha-relay-*'")
ELECTION = replace(AGENT, confirm_off_without_device="", release_writes="", clear_fence_failure="")

PATRONI = Advice(
    manager="Patroni",
    start="on {name}: systemctl start patroni",
    logs="journalctl -u patroni",
    resume="on any node: pgha resume",
    confirm_off_without_device="this playbook again once ZooKeeper or etcd has its quorum",
    stop_primary="on the node whose commits you can afford to lose: pgha resume; systemctl stop patroni",
    change_synchronous="'systemctl stop patroni' on {current} until status shows {name} as sync, then start it again",
    offline_means="its session in ZooKeeper or etcd has ended, and with it any lease",
)

ADVICE = {"pacemaker": PACEMAKER, "keepalived": KEEPALIVED, "vote": VOTE, "drbd": PACEMAKER, "patroni": PATRONI}
"""By stack."""


def advice_of(stack: str, capabilities: Capabilities) -> Advice:
    """Return the advice for a cluster of that stack with those capabilities."""
    return ELECTION if capabilities.election else ADVICE[stack]

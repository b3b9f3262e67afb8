# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that each stack advises.

This module util is private to the collection.
"""

from __future__ import annotations

from dataclasses import replace

from ..model.advice import Advice
from ..model.manager import Membership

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
    stop_primary="on the node whose commits you can afford to lose: crm node standby <its name>",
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
    return_to_service={Membership.MAINTENANCE: "on {name}: pgha-agent resume"},
    resume="on each node: pgha-agent resume",
    confirm_off_without_device="on the node to be promoted: pgha-agent failover",
    release_writes="on {primary}: pgha-agent failover --peer-is-off",
    # A paused pgha-agent would not stop PostgreSQL.
    stop_primary="on the node whose commits you can afford to lose: pgha-agent forget --stop && pgha-agent resume",
    forget_term="pgha-agent forget",
    clear_fence_failure="repair the fence device: pgha-agent retries automatically",
    restore_vip="on {name}: systemctl restart pgha-agent; if the VIP is still missing: journalctl -u pgha-agent",
    isolation_effect="pgha-agent will not promote it",
)
KEEPALIVED = replace(AGENT, restore_vip="on {name}: systemctl restart keepalived", witness="VRRP and the ping targets")
VOTE = replace(AGENT, check_witness="systemctl status 'pgha-relay-*'")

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

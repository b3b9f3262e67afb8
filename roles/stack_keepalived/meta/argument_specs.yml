---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL under the failover agent, with addresses moved by keepalived
    description:
      - Joins the base roles into a cluster of two servers. Playbooks include it with C(tasks_from) set to a verb and give it the
        cluster's own variables (C(pgha_*), see the README).
    options:
      stack_keepalived_router_id:
        type: int
        default: 51
        description: The first of four numbers that no other VRRP router of the clients' network uses.
      stack_keepalived_agent_port:
        type: int
        default: 5480
        description: UDP port on which the agents hear each other.
      stack_keepalived_wait_seconds:
        type: int
        default: 180
        description: Seconds to wait for the cluster to settle after a change.
      stack_keepalived_relay:
        type: list
        elements: raw
        default: []
        description: Address and port of a vote host's relay, for the stack that has one instead of VRRP.
      stack_keepalived_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL managed by pgha-agent, with VIPs moved by keepalived
    description:
      - Combines the base roles into a two-node cluster. Playbooks include it with C(tasks_from) set to an operation. It reads
        the C(pgha_*) variables of the inventory.
    options:
      stack_keepalived_router_id:
        type: int
        default: 51
        description: The first of four consecutive VRRP router IDs. No other router on the client network may use them.
      stack_keepalived_agent_port:
        type: int
        default: 5480
        description: UDP port on which the two agents exchange heartbeats.
      stack_keepalived_wait_seconds:
        type: int
        default: 180
        description: Seconds to wait for the cluster to settle after a change.
      stack_keepalived_relay:
        type: list
        elements: raw
        default: []
        description: Address and port of the relay on the witness. Only the C(vote) stack has one.
      stack_keepalived_timeouts:
        description: The result of P(pgha.cluster.timeouts#filter). The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: timeouts
  short_description: Derive a node's timeouts from the failure tolerance
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns every timeout that can lead to fencing, demotion or dropping the synchronous standby.
    - Explicit values take precedence, and the derived ones are adjusted to keep the safe ordering.
  options:
    _input:
      description: The failure tolerance in seconds, from 1 to 60. V(none) is the default of 5.
      type: raw
      required: true
    stack:
      description: The cluster's stack.
      type: str
      default: pacemaker
    ping_targets:
      description: The number of ping targets.
      type: int
      default: 1
    variables:
      description: The node's inventory variables, for C(corosync_token_ms), C(corosync_consensus_ms) and C(failover_agent_timing).
      type: dict
    settings:
      description: The operator's PostgreSQL settings.
      type: dict

EXAMPLES: |
  - name: Show the token timeout for a tolerance of 10 s
    ansible.builtin.debug:
      msg: "{{ (10 | pgha.cluster.timeouts).corosync.token_ms }}"

RETURN:
  _value:
    description: >-
      One mapping each under C(corosync), C(pacemaker), C(postgresql), C(drbd), C(agent) and C(services), and
      C(conninfo), C(tolerance), C(warnings) and C(conflict).
    type: dict

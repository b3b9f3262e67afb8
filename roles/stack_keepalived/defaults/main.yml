---
# SPDX-License-Identifier: GPL-3.0-or-later
# The first of four numbers that no other VRRP router of the clients' network uses.
stack_keepalived_router_id: 51
stack_keepalived_agent_port: 5480
stack_keepalived_wait_seconds: 180
# [address, port] of a vote host's relay, for the stack that has one instead of VRRP.
stack_keepalived_relay: []
stack_keepalived_timeouts: "{{ none | pgha.cluster.timeouts(stack='keepalived') }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The first of four consecutive VRRP router IDs, unused on the client network.
stack_keepalived_router_id: 51
stack_keepalived_agent_port: 5480
stack_keepalived_wait_seconds: 180
# [address, port] of the relay on the witness. Only the vote stack has one.
stack_keepalived_relay: []
stack_keepalived_timeouts: "{{ none | pgha.cluster.timeouts(stack='keepalived') }}"

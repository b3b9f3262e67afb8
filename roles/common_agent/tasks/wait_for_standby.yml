---
# SPDX-License-Identifier: GPL-3.0-or-later
# Asks the local pgha-agent, which receives about three heartbeats per second from its peer.
- name: Wait until the standby is synchronous
  pgha.cluster.agent_info:
    name: "{{ inventory_hostname }}"
  register: __common_agent_standby_state
  until: __common_agent_standby in __common_agent_standby_state.synchronous
  retries: "{{ __common_agent_wait_seconds }}"
  delay: 1
  when: not ansible_check_mode

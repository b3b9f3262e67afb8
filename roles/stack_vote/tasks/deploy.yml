---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. pgha-agent uses the witness and moves the VIPs itself.
- name: Install PostgreSQL and pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.common_agent
  vars:
    stack_keepalived_relay: "{{ __stack_vote_relay }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. If there is a fence device, pgha-agent still uses it to confirm that the peer is
# off. The operator has accepted the loss of commits that only the peer has.
- name: Request the promotion
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, failover]
  changed_when: true
  when: not ansible_check_mode

- name: Wait while it replays the WAL that it has received
  ansible.builtin.import_tasks: ../../common/tasks/catch_up.yml
  vars:
    __common_patience: 10

- name: Wait until the node is promoted
  pgha.cluster.agent_info:
    name: "{{ inventory_hostname }}"
  register: __common_agent_promoted
  until: __common_agent_promoted.promoted == [inventory_hostname]
  retries: "{{ __common_agent_wait_seconds }}"
  delay: 1
  when: not ansible_check_mode

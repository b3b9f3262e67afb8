---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. The operator has accepted the loss of commits that only another node has.
- name: Request the promotion
  ansible.builtin.command:
    argv: "{{ __stack_patroni_ctl + ['failover', '--force', '--candidate', inventory_hostname] }}"
  register: __stack_patroni_requested
  changed_when: true
  # patronictl exits with 0 after a refusal.
  failed_when: "__stack_patroni_requested.rc != 0 or 'details: 4' in __stack_patroni_requested.stdout"
  when: not ansible_check_mode

- name: Wait until the node is promoted
  pgha.cluster.patroni_wait:
    until: primary
  when: not ansible_check_mode

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. The operator has accepted the loss of commits that only another node has.
- name: Promote the node
  when: not ansible_check_mode
  block:
    - name: Request the promotion
      ansible.builtin.command:
        argv: "{{ __stack_patroni_ctl + ['failover', '--force', '--candidate', inventory_hostname] }}"
      register: __stack_patroni_requested
      changed_when: true

    - name: Check Patroni's answer
      ansible.builtin.import_tasks: check_answer.yml

    - name: Wait until the node is promoted
      pgha.cluster.patroni_wait:
        until: primary

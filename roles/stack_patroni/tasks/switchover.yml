---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary and the target, after the preconditions. Patroni completes the switchover even if the controller is lost.
- name: Prepare to resume PgBouncer
  ansible.builtin.import_tasks: ../../common/tasks/resume_poolers.yml
  vars:
    __common_poolers: "{{ __stack_patroni_poolers }}"

- name: Switch over, announced to pgha-observer
  when: not ansible_check_mode
  block:
    - name: Announce the switchover
      ansible.builtin.file:
        path: /run/pgha-node/switchover
        state: touch
        mode: "0644"

    - name: Switch over, with PgBouncer paused if there is any
      pgha.cluster.pooler_pause:
        poolers: "{{ __stack_patroni_poolers }}"
        port: "{{ postgresql_port | default(5432) }}"
        command: "{{ __stack_patroni_ctl + ['switchover', '--force', '--leader', pgha_switchover.primary, '--candidate', pgha_switchover.target] }}"
      async: 2000
      poll: 1
      register: __stack_patroni_requested
      when: inventory_hostname == pgha_switchover.primary

    - name: Check Patroni's answer
      ansible.builtin.import_tasks: check_answer.yml
      when: inventory_hostname == pgha_switchover.primary

    - name: Wait until the old primary streams from the new one
      pgha.cluster.patroni_wait:
        until: "{{ 'primary' if inventory_hostname == pgha_switchover.target else 'standby' }}"
  always:
    - name: End the announcement
      ansible.builtin.file:
        path: /run/pgha-node/switchover
        state: absent

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary and the target, after the preconditions. Patroni completes the switchover even if the controller is lost.
- name: Prepare to resume PgBouncer
  ansible.builtin.import_tasks: ../../common/tasks/resume_poolers.yml
  vars:
    __common_poolers: "{{ __stack_patroni_poolers }}"

- name: Switch over, announced to pgha-observer
  when: not ansible_check_mode
  vars:
    __stack_patroni_command: >-
      {{ __stack_patroni_ctl + ['switchover', '--force', '--leader', pgha_switchover.primary, '--candidate', pgha_switchover.target] }}
  block:
    - name: Announce the switchover
      ansible.builtin.file:
        path: /run/pgha-node/switchover
        state: touch
        mode: "0644"

    - name: Switch over while PgBouncer is paused
      pgha.cluster.pooler_pause:
        poolers: "{{ __stack_patroni_poolers }}"
        port: "{{ postgresql_port | default(5432) }}"
        command: "{{ __stack_patroni_command }}"
      async: 2000
      poll: 1
      when: inventory_hostname == pgha_switchover.primary and __stack_patroni_poolers | length > 0

    - name: Switch over
      ansible.builtin.command:
        argv: "{{ __stack_patroni_command }}"
      register: __stack_patroni_switched
      changed_when: true
      # patronictl exits with 0 after a refusal.
      failed_when: "__stack_patroni_switched.rc != 0 or 'details: 4' in __stack_patroni_switched.stdout"
      when: inventory_hostname == pgha_switchover.primary and __stack_patroni_poolers | length == 0

    - name: Wait until the old primary streams from the new one
      pgha.cluster.patroni_wait:
        until: "{{ 'primary' if inventory_hostname == pgha_switchover.target else 'standby' }}"
  always:
    - name: End the announcement
      ansible.builtin.file:
        path: /run/pgha-node/switchover
        state: absent

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after the preconditions. The agents perform the switchover, so it completes even if the controller is lost.
- name: Prepare to resume PgBouncer
  ansible.builtin.import_tasks: ../../common/tasks/resume_poolers.yml
  vars:
    __common_poolers: "{{ __common_agent_poolers }}"

- name: Switch over while PgBouncer is paused
  pgha.cluster.pooler_pause:
    poolers: "{{ __common_agent_poolers }}"
    port: "{{ postgresql_port | default(5432) }}"
    command: [/usr/bin/pgha-agent, switchover, --timeout, "100"]
  async: 2000
  poll: 1
  register: __common_agent_paused
  when: inventory_hostname == pgha_switchover.primary and __common_agent_poolers | length > 0 and not ansible_check_mode

- name: Switch over
  ansible.builtin.command:
    # It starts with a checkpoint, which may take minutes. Clients are not blocked during that.
    argv: [/usr/bin/pgha-agent, switchover, --timeout, "900"]
  register: __common_agent_switched
  changed_when: true
  when: inventory_hostname == pgha_switchover.primary and __common_agent_poolers | length == 0 and not ansible_check_mode

- name: Show the duration of each phase
  ansible.builtin.debug:
    msg: "{{ __common_agent_switched.stdout_lines | default(__common_agent_paused.stdout_lines) }}"
  when: inventory_hostname == pgha_switchover.primary and not ansible_check_mode

- name: Wait until the old primary streams from the new one
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __common_agent_standby: "{{ pgha_switchover.primary }}"

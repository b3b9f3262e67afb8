---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends when the primary has admitted this standby, which can then take over.
- name: Wait while the standby catches up
  ansible.builtin.import_tasks: ../../common/tasks/catch_up.yml

- name: Wait for the standby
  when: not ansible_check_mode
  block:
    - name: Wait until the standby streams from the primary
      pgha.cluster.crm_info:
      register: __stack_pacemaker_standby_state
      until: __stack_pacemaker_standby_state.node_attributes[inventory_hostname]['postgresql-status'] | default('') in __stack_pacemaker_streaming_states
      retries: "{{ stack_pacemaker_wait_seconds }}"
      delay: 1
  rescue:
    - name: Report the timeout
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} is not streaming from the primary after {{ stack_pacemaker_wait_seconds }} seconds. Check its server log.
          If it needs WAL that the primary has removed, clone it: rebuild_standby.yml -e pgha_target={{ inventory_hostname }} -e pgha_rebuild=clone

- name: Wait for the admission
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __stack_pacemaker_standby: "{{ inventory_hostname }}"
  when: not ansible_check_mode

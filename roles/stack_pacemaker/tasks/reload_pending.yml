---
# SPDX-License-Identifier: GPL-3.0-or-later
# An interrupted run may have written a file without reloading; this run then notifies no handler. And when the replication mode changes,
# the resource agent adds or removes the include of rep_mode.conf without reloading.
#
# The resource agent writes rep_mode.conf at a start or promotion, and a reload fails if an included file is missing. In async mode the
# file is unused, and the standby that it names may be gone by the time it is used again.
- name: Write rep_mode.conf without a synchronous standby
  ansible.builtin.copy:
    content: "{{ __stack_pacemaker_no_sync_standby }}\n"
    dest: "{{ item }}"
    owner: postgres
    group: postgres
    mode: "0644"
    force: "{{ __stack_pacemaker_async }}"
  when: __stack_pacemaker_reload_pending and (__stack_pacemaker_async or stack_pacemaker_discovered.postgres.role == 'standby')
  loop: "{{ [__stack_pacemaker_state ~ '/rep_mode.conf'] + ([__stack_pacemaker_mode_in_effect] if __stack_pacemaker_async else []) }}"
  vars:
    __stack_pacemaker_async: "{{ pgha_config.replication_mode == 'async' }}"

# The resource agent's file is included last. pgha-pg-ctl removes this line at each start; a running node may still have it.
- name: Remove the resource agent's empty restore_command
  ansible.builtin.lineinfile:
    path: "{{ __stack_pacemaker_state }}/recovery.conf"
    line: restore_command = ''
    state: absent
  register: __stack_pacemaker_restores
  when: stack_pacemaker_discovered.postgres.running | default(false) and 'restore_command' in postgresql_settings | map('lower')

- name: Reload settings that an interrupted run or the resource agent left pending
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: reload_postgresql
  when: __stack_pacemaker_reload_pending or (__stack_pacemaker_restores is changed and not ansible_check_mode)

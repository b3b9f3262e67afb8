---
# SPDX-License-Identifier: GPL-3.0-or-later
# A run that was interrupted after it placed a file has not loaded it, and this one has placed nothing to be told of. And where
# the mode changes, the resource agent takes its file (whom commits wait for) into the main one, or out, and loads nothing.
# The agent writes it when it starts PostgreSQL or promotes it; a main file that includes one which is not there is not loaded.
# In the mode async nobody reads it, and whom it names may be gone for good by the time that it counts again.
- name: Let the agent's file name nobody whom commits would wait for
  ansible.builtin.copy:
    content: "{{ __stack_pacemaker_nobody }}\n"
    dest: "{{ item }}"
    owner: postgres
    group: postgres
    mode: "0644"
    force: "{{ __stack_pacemaker_async }}"
  when: __stack_pacemaker_to_load and (__stack_pacemaker_async or stack_pacemaker_discovered.postgres.role == 'standby')
  loop: "{{ [__stack_pacemaker_state ~ '/rep_mode.conf'] + ([__stack_pacemaker_mode_in_force] if __stack_pacemaker_async else []) }}"
  vars:
    __stack_pacemaker_async: "{{ __stack_pacemaker_input_replication_mode == 'async' }}"

# The resource agent's file is included last. pgha-pg-ctl removes this line at each start; a running node may still have it.
- name: Let the configured restore_command count
  ansible.builtin.lineinfile:
    path: "{{ __stack_pacemaker_state }}/recovery.conf"
    line: restore_command = ''
    state: absent
  register: __stack_pacemaker_restores
  when: stack_pacemaker_discovered.postgres.running | default(false) and 'restore_command' in postgresql_settings | map('lower')

- name: Load the settings that an interrupted run or the resource agent left behind
  ansible.builtin.command:
    argv: ["{{ postgresql_bin_directory }}/pg_ctl", reload, -D, "{{ postgresql_data_directory }}"]
  become: true
  become_user: postgres
  changed_when: true
  when: __stack_pacemaker_to_load or (__stack_pacemaker_restores is changed and not ansible_check_mode)

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: platform.yml

- name: Check the version, the directories and the role names
  ansible.builtin.assert:
    that: __postgresql_problems | length == 0
    fail_msg: "{{ __postgresql_problems | join(' ') }}"
    quiet: true
  vars:
    __postgresql_problems: >-
      {{ (postgresql_version if __postgresql_packages is defined else '') | pgha.cluster._layout_problems(postgresql_data_directory,
      postgresql_wal_directory, [postgresql_replication_user, postgresql_rewind_user, postgresql_monitor_user]) }}

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: platform.yml

- name: Check the version, the directories and the role names
  ansible.builtin.assert:
    that: __postgresql_problems | length == 0
    fail_msg: "{{ __postgresql_problems | join(' ') }}"
    quiet: true

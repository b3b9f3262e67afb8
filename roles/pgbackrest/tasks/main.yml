---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure pgBackRest
  ansible.builtin.include_tasks: configure.yml
  when: __pgbackrest_installed

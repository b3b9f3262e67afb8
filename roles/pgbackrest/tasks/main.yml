---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Install pgBackRest
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __pgbackrest_packages }}"

- name: Configure pgBackRest
  ansible.builtin.include_tasks: configure.yml
  when: __pgbackrest_installed

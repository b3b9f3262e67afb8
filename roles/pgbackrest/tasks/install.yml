---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Install pgBackRest
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __pgbackrest_packages }}"

- name: Update pgBackRest, so that all hosts have the same version
  ansible.builtin.import_tasks: ../../common/tasks/upgrade_packages.yml
  vars:
    __common_packages: [pgbackrest]
  when: pgbackrest_latest

- name: Let postgres use bubblewrap under AppArmor
  ansible.builtin.include_tasks: apparmor.yml
  when: __common_release.restricted_namespaces and pgbackrest_postgresql | length > 0

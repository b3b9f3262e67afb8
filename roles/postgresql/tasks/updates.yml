---
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks for minor updates; the package names include the major version. A failure on one node stops all of them. Otherwise the play
# would continue without that node, which could then be chosen as the switchover candidate.
- name: Refresh the package lists
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
  any_errors_fatal: true

- name: Check for PostgreSQL updates
  ansible.builtin.import_tasks: ../../common/tasks/check_upgrades.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"
  any_errors_fatal: true

- name: Store the result
  ansible.builtin.set_fact:
    postgresql_updates: "{{ __common_upgrades }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Whether PostgreSQL's packages have an update of the same major version: the name of each holds the major version. Where a server
# cannot tell, all of them stop here: else the others would go on without it, and it would be chosen to take over.
- name: Read what the package archives hold now
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
  any_errors_fatal: true

- name: See whether there is an update
  ansible.builtin.import_tasks: ../../common/tasks/check_upgrades.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"
  any_errors_fatal: true

- name: Store the result
  ansible.builtin.set_fact:
    postgresql_updates: "{{ __common_upgrades }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Disable the default cluster
  ansible.builtin.import_tasks: disable_default_cluster.yml

- name: Add the PGDG repository
  ansible.builtin.include_tasks:
    file: repository.yml
    apply:
      tags: [postgresql_install]
  when: postgresql_packages_from == 'pgdg'

- name: Install PostgreSQL
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"

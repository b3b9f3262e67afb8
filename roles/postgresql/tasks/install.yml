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

- name: Prepare a PostgreSQL that is not in the places of the packages
  ansible.builtin.include_tasks:
    file: own_places.yml
    apply:
      tags: [postgresql_install]
  when: not __postgresql_is_packaged

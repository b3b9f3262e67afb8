---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Keep the packages from making a cluster
  ansible.builtin.import_tasks: no_cluster.yml

- name: Install what brings the packages of the PostgreSQL project
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __postgresql_common_packages }}"
  when: postgresql_packages_from == 'pgdg'

- name: Take the packages of the PostgreSQL project
  ansible.builtin.command:
    argv: [/usr/share/postgresql-common/pgdg/apt.postgresql.org.sh, -y]
    creates: /etc/apt/sources.list.d/pgdg.*
  when: postgresql_packages_from == 'pgdg'

- name: Install PostgreSQL
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"
    # The script above succeeds even if the repository is unreachable, and it runs only once.
    __common_cache_seconds: "{{ 0 if postgresql_packages_from == 'pgdg' else 3600 }}"

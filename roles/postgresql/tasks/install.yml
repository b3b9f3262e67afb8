---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Disable the default cluster
  ansible.builtin.import_tasks: disable_default_cluster.yml

- name: Install the setup script of the PGDG repository
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __postgresql_common_packages }}"
  when: postgresql_packages_from == 'pgdg'

- name: Add the PGDG repository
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

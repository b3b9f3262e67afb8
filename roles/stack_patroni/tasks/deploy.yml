---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. Patroni does not run on a new one until `start` has given it its data.
- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true
  vars:
    postgresql_replication_queries: true

- name: Install Patroni
  ansible.builtin.import_tasks: install_patroni.yml

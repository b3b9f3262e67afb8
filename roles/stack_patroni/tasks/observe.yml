---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the status of one database node. Read-only.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Read the status of PostgreSQL, Patroni and ZooKeeper
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: patroni
      postgres: "{{ __postgresql_instance }}"
      drift:
        stack: patroni
        record: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
  register: stack_patroni_observed

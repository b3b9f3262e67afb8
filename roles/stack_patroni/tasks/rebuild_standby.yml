---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. Its control data and the primary's timeline history decide whether it is cloned.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Refuse a paused cluster
  ansible.builtin.import_tasks: refuse_paused.yml

- name: Rewind or clone the node
  ansible.builtin.include_tasks: clone.yml
  vars:
    __stack_patroni_primary: >-
      {{ pgha_topology.database | map('extract', hostvars) | selectattr('stack_patroni_discovered.postgres.role', 'defined')
      | selectattr('stack_patroni_discovered.postgres.role', 'eq', 'primary') | map(attribute='inventory_hostname') | first }}

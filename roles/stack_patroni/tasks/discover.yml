---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node and its view of the cluster. Read-only. Does not fail on a node where nothing is installed.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Read the state of PostgreSQL, Patroni and ZooKeeper
  pgha.cluster.server_info:
    name: "{{ inventory_hostname }}"
    manager: patroni
    postgres: "{{ __postgresql_place }}"
  register: __stack_patroni_info

# An unreachable node gets an empty state. The source is cleared because every later task copies all host variables.
- name: Store the node state
  ansible.builtin.set_fact:
    stack_patroni_discovered: >-
      {{ {} if __stack_patroni_info.server is not defined else __stack_patroni_info.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release}) }}
    __stack_patroni_info: {}

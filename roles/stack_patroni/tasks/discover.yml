---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node and its view of the cluster. Read-only. Does not fail on a node where nothing is installed.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Read the state of PostgreSQL, Patroni and ZooKeeper
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: patroni
      postgres: "{{ __postgresql_instance }}"
  register:
    # An unreachable node gets an empty state.
    stack_patroni_discovered: >-
      {} if _task.result.server is not defined else _task.result.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release})

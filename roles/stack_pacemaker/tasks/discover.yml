---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node and its view of the cluster. Read-only. Does not fail on a node where nothing is
# installed yet or Pacemaker is stopped.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true

- name: Read the state of PostgreSQL and Pacemaker
  pgha.cluster.server_info:
    name: "{{ inventory_hostname }}"
    manager: pacemaker
    postgres: "{{ __postgresql_place }}"
  register: __stack_pacemaker_info

# The registered result is cleared because every later task copies all host variables. An unreachable node gets an empty state.
- name: Store the node state
  ansible.builtin.set_fact:
    stack_pacemaker_discovered: >-
      {{ {} if __stack_pacemaker_info.server is not defined else __stack_pacemaker_info.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release}) }}
    __stack_pacemaker_info: {}

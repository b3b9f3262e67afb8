---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node and its view of the cluster. Read-only. Does not fail on a node where nothing is
# installed yet or pgha-agent is stopped. The result is `__common_agent_info`.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Read the state of PostgreSQL and pgha-agent
  pgha.cluster.server_info:
    name: "{{ inventory_hostname }}"
    manager: agent
    postgres: "{{ __postgresql_place }}"
  register: __common_agent_info

# An unreachable node gets an empty state.
- name: Add the configured settings to the node state
  ansible.builtin.set_fact:
    __common_agent_info: >-
      {{ {} if __common_agent_info.server is not defined else __common_agent_info.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release}) }}
  vars:
    postgresql_settings: "{{ __common_agent_settings }}"

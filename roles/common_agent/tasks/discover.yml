---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node and its view of the cluster. Read-only. Does not fail on a node where nothing is
# installed yet or pgha-agent is stopped. The result is `__common_agent_info`.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Read the state of PostgreSQL and pgha-agent
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: agent
      postgres: "{{ __postgresql_instance }}"
  register:
    # An unreachable node gets an empty state.
    __common_agent_info: >-
      {} if _task.result.server is not defined else _task.result.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release})
  vars:
    postgresql_settings: "{{ __common_agent_settings }}"

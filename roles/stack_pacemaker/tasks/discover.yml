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
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: pacemaker
      postgres: "{{ __postgresql_instance }}"
  register:
    # An unreachable node gets an empty state.
    stack_pacemaker_discovered: >-
      {} if _task.result.server is not defined else _task.result.server
      | combine({'settings': __postgresql_wanted, 'version': __postgresql_release})

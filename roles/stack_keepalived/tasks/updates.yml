---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs after `discover`, and adds to the node state whether a PostgreSQL update is available.
- name: Check for PostgreSQL package updates
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: updates
    public: false

- name: Store the node state
  ansible.builtin.set_fact:
    stack_keepalived_discovered: "{{ stack_keepalived_discovered | combine({'updates': postgresql_updates.stdout | default('') | length > 0}) }}"

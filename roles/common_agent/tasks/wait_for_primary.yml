---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary. Queries PostgreSQL directly, because pgha-agent cannot connect until its database role exists.
- name: Wait until PostgreSQL accepts writes
  pgha.cluster._node:
    call: control.tasks.wait_for_writes
    with: {limits: "{{ pgha_limits }}"}

- name: Create the cluster's database roles
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
    public: false

- name: Create the database role and the database of pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
    tasks_from: database.yml
  vars:
    failover_agent_postgresql_port: "{{ postgresql_port }}"

- name: Wait until pgha-agent reports the node as primary
  pgha.cluster._node:
    call: control.tasks.wait_for_primary
    with: {limits: "{{ pgha_limits }}"}

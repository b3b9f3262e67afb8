---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all database nodes, after `deploy`. `pgha_data_plan` holds the action for each data directory.
# These actions mean that no node has verified data. A ZooKeeper server may have outlived all nodes.
- name: Remove an earlier cluster from ZooKeeper
  pgha.cluster._node:
    call: control.tasks.halt
    with: {limits: "{{ pgha_limits }}"}
  when: __stack_patroni_action in ['initialise', 'adopt'] and not ansible_check_mode

- name: Take over a PostgreSQL that the operator has set up
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: stop_service
  when: __stack_patroni_action != 'keep' and stack_patroni_discovered.postgres.role | default('none') != 'none'

- name: Initialize the data directory
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
  when: __stack_patroni_action == 'initialise'

- name: Allow only Patroni to start PostgreSQL
  pgha.cluster._node:
    call: postgres.provision.guard_start
    with:
      config_directory: "{{ postgresql_config_directory }}"
      data_directory: "{{ postgresql_data_directory }}"
      bound: false

- name: Run Patroni on the nodes that have their data
  ansible.builtin.include_tasks: join.yml
  when: __stack_patroni_action not in ['clone', 'follow']

- name: Wait until Patroni has written the settings that it controls
  pgha.cluster._node:
    call: patroni.waiting.wait
    with: {until: configured}
  when: __stack_patroni_action not in ['clone', 'follow'] and not ansible_check_mode

- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ stack_patroni_discovered }}"

- name: Clone the new standby
  ansible.builtin.include_tasks: ../../common_node/tasks/rebuild.yml
  when: __stack_patroni_action == 'clone'

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, for a restore. Afterwards no node's data is verified and ZooKeeper knows no cluster, as before the first deploy.
- name: Refuse a paused cluster
  ansible.builtin.import_tasks: refuse_paused.yml

- name: Stop Patroni and PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.patroni
    tasks_from: stop
  vars:
    patroni_revoke: true

# It holds the system identifier, the WAL position and the synchronous standby of the discarded data.
- name: Remove the cluster from ZooKeeper
  ansible.builtin.command:
    argv: "{{ __stack_patroni_ctl + ['remove', __stack_patroni_input_cluster_name] }}"
    stdin: "{{ __stack_patroni_input_cluster_name }}\nYes I am aware"
  changed_when: true
  throttle: 1

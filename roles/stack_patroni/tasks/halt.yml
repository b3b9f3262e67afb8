---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, for a restore. Afterwards no node's data is verified and ZooKeeper knows no cluster, as before the first deploy.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Refuse a paused cluster
  ansible.builtin.import_tasks: refuse_paused.yml

- name: Stop Patroni and PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.patroni
    tasks_from: stop
  vars:
    patroni_revoke: true

- name: Remove the cluster from ZooKeeper
  ansible.builtin.import_tasks: remove_cluster.yml
  run_once: true

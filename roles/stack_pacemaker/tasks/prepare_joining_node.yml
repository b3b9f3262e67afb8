---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a node before it joins a running cluster. Nothing may be installed between the starts of Corosync and Pacemaker, because
# the cluster would wait for the unresponsive member.
- name: Load the package list of Pacemaker
  ansible.builtin.import_role:
    name: pgha.cluster.pacemaker
    tasks_from: preflight
    public: false

- name: Install Pacemaker
  ansible.builtin.import_role:
    name: pgha.cluster.pacemaker
    tasks_from: install
    public: false

- name: Install the cluster resources
  ansible.builtin.import_tasks: install_resources.yml

- name: Create an empty data directory
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: empty_pgdata.yml
  when: not ansible_check_mode and stack_pacemaker_discovered.postgres.role | default('none') == 'none'

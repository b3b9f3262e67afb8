---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs before corosync.conf is written on a running cluster: see replication_timeouts.yml.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Apply the replication timeouts that increase
  ansible.builtin.import_tasks: replication_timeouts.yml
  vars:
    __stack_pacemaker_before_corosync: true

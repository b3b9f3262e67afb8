---
# SPDX-License-Identifier: GPL-3.0-or-later
# Before corosync.conf is placed on a running cluster: see conninfo.yml.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Set the timeouts of replication where they grow
  ansible.builtin.import_tasks: conninfo.yml
  vars:
    __stack_pacemaker_before_corosync: true

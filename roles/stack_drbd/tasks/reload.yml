---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on each database node, after the preconditions. Needs the facts of `discover`.
- name: Write the PostgreSQL configuration
  ansible.builtin.import_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: configure_postgresql
    public: false

- name: Reload settings that an interrupted run left pending
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: reload_postgresql
  when: __stack_drbd_reload_pending | bool

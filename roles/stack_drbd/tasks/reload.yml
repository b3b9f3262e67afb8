---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on each database node, after the preconditions. Needs the facts of `discover`.
- name: Write the PostgreSQL configuration
  ansible.builtin.import_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: configure_postgresql
    public: false

- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ stack_drbd_discovered }}"

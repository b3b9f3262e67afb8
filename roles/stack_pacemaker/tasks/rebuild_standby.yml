---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. Its control data and the primary's timeline history decide whether it is cloned.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Rewind or clone the node
  ansible.builtin.import_tasks: clone.yml

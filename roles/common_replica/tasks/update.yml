---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refresh the package lists
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml

- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Update PostgreSQL's packages
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: update

- name: Restart PostgreSQL if it was updated
  pgha.cluster._node:
    call: replica.calls.restart_if_needed

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, after a halt. `pgha_restored` is true on the one with the restored data.
- name: Let the cluster manager start the restored data
  pgha.cluster._node:
    call: control.tasks.resume
    with: {restored: "{{ pgha_restored }}", limits: "{{ pgha_limits }}"}

- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Set up the restored primary
  ansible.builtin.include_tasks: join.yml
  when: pgha_restored

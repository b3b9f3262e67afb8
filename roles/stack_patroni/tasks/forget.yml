---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the remaining nodes. Patroni drops its own slot of the removed node, but not that of an interrupted clone.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Drop the replication slot of a clone
  ansible.builtin.import_tasks: drop_slot.yml
  vars:
    __stack_patroni_slot: "{{ pgha_leaving_slot }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, after `halt`. `pgha_restored` is true on the one with the restored data.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Start the restored primary
  when: pgha_restored
  block:
    - name: Check whether Patroni already has this data
      ansible.builtin.stat:
        path: /var/lib/pgha/patroni/verified
        get_checksum: false
      register: __stack_patroni_admitted

    # Patroni would prefer it to the configuration for a new cluster, and it is as old as the backup.
    - name: Remove the restored copy of the dynamic configuration
      ansible.builtin.file:
        path: "{{ postgresql_data_directory }}/patroni.dynamic.json"
        state: absent
      when: not __stack_patroni_admitted.stat.exists

    - name: Run Patroni
      ansible.builtin.include_tasks: join.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes the first data of a cluster, for whoever includes it (tasks_from). Never touches a directory that holds any.
- name: See whether there is data
  ansible.builtin.stat:
    path: "{{ postgresql_data_directory }}/global/pg_control"
    get_checksum: false
  register: __postgresql_data

# Beside its place, which it takes in one step when all of it is on the disk: a server that lost its power in the middle
# would hold a directory that looks like data, and every later run would take it for a cluster that exists.
- name: Make what is not there
  when: not __postgresql_data.stat.exists
  become: true
  become_user: postgres
  block:
    - name: Remove what an interrupted run has left
      ansible.builtin.file:
        path: "{{ postgresql_data_directory }}.pgha-initdb"
        state: absent

    - name: Make the data
      ansible.builtin.command:
        # initdb refuses a WAL directory that holds anything.
        argv: >-
          {{ [postgresql_bin_directory ~ '/initdb', '--pgdata=' ~ postgresql_data_directory ~ '.pgha-initdb', '--data-checksums',
          '--encoding=UTF8', '--locale=' ~ postgresql_locale, '--auth-local=peer', '--auth-host=scram-sha-256']
          + (['--waldir=' ~ postgresql_wal_directory] if postgresql_wal_directory | default('', true) else []) }}
        creates: "{{ postgresql_data_directory }}/global/pg_control"

    - name: Clear the way of a bare data directory
      ansible.builtin.file:
        path: "{{ postgresql_data_directory }}/PG_VERSION"
        state: absent

    # Fails over anything but an empty directory.
    - name: Give the data its place
      ansible.builtin.command:
        argv: [mv, --no-target-directory, "{{ postgresql_data_directory }}.pgha-initdb", "{{ postgresql_data_directory }}"]
        creates: "{{ postgresql_data_directory }}/global/pg_control"

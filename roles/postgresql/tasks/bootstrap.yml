---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: initialises a new database cluster. Never touches a directory that holds one.
- name: Check for an existing database
  ansible.builtin.stat:
    path: "{{ postgresql_data_directory }}/global/pg_control"
    get_checksum: false
  register: __postgresql_data

# initdb runs in a sibling directory that is renamed when complete. Otherwise a power failure could leave a partial data directory,
# which every later run would mistake for an existing cluster.
- name: Initialise the data directory
  when: not __postgresql_data.stat.exists
  become: true
  become_user: postgres
  block:
    - name: Remove the leftovers of an interrupted initdb
      ansible.builtin.file:
        path: "{{ postgresql_data_directory }}.pgha-initdb"
        state: absent

    - name: Run initdb
      ansible.builtin.command:
        # initdb refuses a WAL directory that is not empty.
        argv: >-
          {{ [postgresql_bin_directory ~ '/initdb', '--pgdata=' ~ postgresql_data_directory ~ '.pgha-initdb', '--data-checksums',
          '--encoding=UTF8', '--locale=' ~ postgresql_locale, '--auth-local=peer', '--auth-host=scram-sha-256']
          + (['--waldir=' ~ postgresql_wal_directory] if postgresql_wal_directory | default('', true) else []) }}
        creates: "{{ postgresql_data_directory }}/global/pg_control"

    - name: Empty the placeholder data directory
      ansible.builtin.file:
        path: "{{ postgresql_data_directory }}/PG_VERSION"
        state: absent

    # Fails unless the target is missing or empty.
    - name: Move the new data directory into place
      ansible.builtin.command:
        argv: [mv, --no-target-directory, "{{ postgresql_data_directory }}.pgha-initdb", "{{ postgresql_data_directory }}"]
        creates: "{{ postgresql_data_directory }}/global/pg_control"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: initialises a new database cluster. Never touches a directory that holds one.
- name: Run initdb
  pgha.cluster._node:
    call: postgres.provision.initialise
    with:
      path: "{{ postgresql_data_directory }}"
      # initdb refuses a WAL directory that is not empty.
      initdb: >-
        {{ [postgresql_bin_directory ~ '/initdb', '--data-checksums', '--encoding=UTF8', '--locale=' ~ postgresql_locale,
        '--auth-local=peer', '--auth-host=scram-sha-256']
        + (['--waldir=' ~ postgresql_wal_directory] if postgresql_wal_directory | default('', true) else []) }}
  become: true
  become_user: postgres

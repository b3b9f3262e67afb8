---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the entry point `__pgha_entry` of the role pgbackrest for each repository. Needs the discovered state of the nodes.
- name: Run the role pgbackrest
  vars:
    __pgha_repository: "{{ pgha_config.repositories[pgbackrest_cluster] | default({}) }}"
    pgbackrest_layout: >-
      {{ __pgha_repository | pgha.cluster.backup_layout(pgha_topology, inventory_hostname, pgbackrest_cluster, __pgha_node_settings,
      streaming=pgha_config.capabilities.streaming) if __pgha_repository else {} }}
    __pgha_node_settings: >-
      {{ dict(pgha_topology.database | zip(pgha_topology.database | map('extract', hostvars, ['stack_' ~ pgha_config.stack ~ '_discovered', 'settings']))) }}
    pgbackrest_latest: "{{ pgha_config.package_source.packages_from | default('') == 'pgdg' }}"
    pgbackrest_cipher_pass: >-
      {{ pgha_secrets['backup_key' if pgbackrest_cluster == pgha_config.cluster_name else 'second_backup_key']
      if __pgha_repository.encrypt | default(false) else '' }}
    pgbackrest_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
    pgbackrest_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
    pgbackrest_postgresql: "{{ __pgha_backup_postgresql if inventory_hostname in pgha_topology.database else {} }}"
    __pgha_backup_postgresql:
      instance: "{{ __postgresql_instance }}"
      wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
      tablespaces: "{{ postgresql_tablespace_directories }}"
      archive_directory: "{{ postgresql_archive_directory }}"
  block:
    - name: Disable the repositories that are turned off
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
        tasks_from: disable
      # The archive command comes with the first, and must find the second in place.
      loop: &stanzas ["{{ pgha_config.cluster_name }}_second", "{{ pgha_config.cluster_name }}"]
      loop_control:
        loop_var: pgbackrest_cluster
      when:
        - not __pgha_repository
        - >-
          'pgha-backup-' ~ pgbackrest_cluster ~ '-server.service' in (host_running | default('')).split()
          or (inventory_hostname in pgha_topology.database and pgbackrest_cluster == pgha_config.cluster_name)

    - name: Run the entry point for the others
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
        tasks_from: "{{ __pgha_entry }}"
      loop: *stanzas
      loop_control:
        loop_var: pgbackrest_cluster
      when:
        - __pgha_repository | length > 0
        - inventory_hostname in pgha_topology.database or __pgha_repository.repository == 'host'

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the role pgbackrest. They need the discovered state of the nodes.
pgbackrest_cluster: "{{ pgha_config.cluster_name }}"
pgbackrest_layout: >-
  {{ pgha_config.backup | pgha.cluster.backup_layout(pgha_topology, inventory_hostname, pgha_config.cluster_name, __pgha_node_settings,
  streaming=pgha_config.capabilities.streaming) }}
__pgha_node_settings: >-
  {{ dict(pgha_topology.database | zip(pgha_topology.database | map('extract', hostvars, ['stack_' ~ pgha_config.stack ~ '_discovered', 'settings']))) }}
pgbackrest_latest: "{{ __pgha_uses_pgdg }}"
pgbackrest_cipher_pass: "{{ pgha_secrets.backup_key if pgha_config.backup.encrypt else '' }}"
pgbackrest_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
pgbackrest_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
__pgha_backup_postgresql:
  data_directory: "{{ postgresql_data_directory }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  config_directory: "{{ postgresql_config_directory }}"
  wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
  tablespaces: "{{ postgresql_tablespace_directories }}"
  archive_directory: "{{ postgresql_archive_directory }}"
  port: "{{ postgresql_port | int }}"
# After tasks/find_primary.yml.
__pgha_backup_primary: >-
  {{ groups['pgha_database'] | map('extract', hostvars) | selectattr('__pgha_is_primary', 'defined') | selectattr('__pgha_is_primary')
  | map(attribute='inventory_hostname') | first }}
__pgha_is_node: "{{ inventory_hostname in pgha_topology.database }}"

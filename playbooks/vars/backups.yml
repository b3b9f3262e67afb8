---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the role pgbackrest. They need the discovered state of the nodes.
pgbackrest_cluster: "{{ __pgha_cluster_name }}"
pgbackrest_layout: >-
  {{ __pgha_backup | pgha.cluster.backup_layout(pgha_topology, inventory_hostname, __pgha_cluster_name, __pgha_node_settings,
  streaming=(__pgha_stack | pgha.cluster.capabilities).streaming) }}
__pgha_node_settings: >-
  {{ dict(pgha_topology.database | zip(pgha_topology.database | map('extract', hostvars, ['stack_' ~ __pgha_stack ~ '_discovered', 'settings']))) }}
pgbackrest_cipher_pass: "{{ pgha_secrets.backup_key if __pgha_backup.encrypt else '' }}"
pgbackrest_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
pgbackrest_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
pgbackrest_tls_renew: "{{ __pgha_renew | default(false) }}"
__pgha_backup_postgresql:
  data_directory: "{{ postgresql_data_directory }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  config_directory: "{{ postgresql_config_directory }}"
  wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
  tablespaces: "{{ postgresql_tablespace_directories }}"
  archive_directory: "{{ postgresql_archive_directory }}"
  port: "{{ postgresql_port | int }}"

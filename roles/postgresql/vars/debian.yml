---
# SPDX-License-Identifier: GPL-3.0-or-later
__postgresql_common_packages: [postgresql-common]
__postgresql_packages:
  - "postgresql-{{ postgresql_version }}"
  - "postgresql-client-{{ postgresql_version }}"
  - python3-psycopg2
  - python3-cryptography

# Settings that a cluster needs to be the same on all of its servers, and safe ones for the rest.
__postgresql_settings:
  # An old postgresql.conf is left as it is. One that names another directory counts more than what PostgreSQL is started with.
  data_directory: "{{ postgresql_data_directory }}"
  listen_addresses: "*"
  port: "{{ postgresql_port }}"
  hba_file: "{{ postgresql_config_directory }}/pg_hba.conf"
  unix_socket_directories: /var/run/postgresql
  password_encryption: scram-sha-256
  ssl: true
  ssl_min_protocol_version: TLSv1.2
  ssl_ca_file: "{{ postgresql_config_directory }}/pgha-ca.crt"
  ssl_cert_file: "{{ postgresql_config_directory }}/pgha-server.crt"
  ssl_key_file: "{{ postgresql_config_directory }}/pgha-server.key"
  wal_level: replica
  hot_standby: true
  wal_log_hints: true
  max_connections: 200
  # The cluster asks as a superuser, and so do backups, exporters and whoever finds out why all other places are taken.
  superuser_reserved_connections: 10
  max_wal_senders: 10
  max_replication_slots: 10
  # Enough for a standby that was away for a moment, bounded so that one that never returns does not fill the disk.
  wal_keep_size: 512MB
  max_slot_wal_keep_size: 8GB
  # For backups and subscribers. A standby of the cluster asks for a shorter one in its primary_conninfo.
  wal_sender_timeout: "{{ postgresql_timeouts.wal_sender_timeout }}"
  wal_receiver_timeout: "{{ postgresql_timeouts.wal_receiver_timeout }}"
  wal_receiver_status_interval: "{{ postgresql_timeouts.wal_receiver_status_interval }}"
  # A promotion that arrives while the standby gets over the loss of its primary waits for this: 5 s, if left alone.
  wal_retrieve_retry_interval: 500ms
  tcp_keepalives_idle: 5
  tcp_keepalives_interval: 2
  tcp_keepalives_count: "{{ postgresql_timeouts.tcp_keepalives_count }}"
  log_line_prefix: "%m [%p] %q%u@%d "
  log_checkpoints: true

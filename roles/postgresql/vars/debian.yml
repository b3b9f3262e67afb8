---
# SPDX-License-Identifier: GPL-3.0-or-later
# It has no PostgreSQL, but the user, the unit, and the directories of the socket and the log.
__postgresql_common_packages: [postgresql-common]
__postgresql_packages: >-
  {{ (__postgresql_common_packages if __postgresql_prefix else __postgresql_server_packages) + __postgresql_helper_packages
  + __postgresql_extra_packages }}
__postgresql_extra_packages: "{{ postgresql_extra_packages | map('pgha.cluster._for_version', postgresql_version | string) }}"
__postgresql_server_packages: ["postgresql-{{ postgresql_version }}", "postgresql-client-{{ postgresql_version }}"]
__postgresql_helper_packages:
  - python3-psycopg2
  - python3-cryptography
  # Debian only recommends it, and the logs of PostgreSQL, Pacemaker and pgBackRest would grow until the disk is full.
  - logrotate

# Settings that must be identical on all nodes, and safe defaults for the rest.
__postgresql_settings:
  # A pre-existing postgresql.conf is kept, and a data_directory in it would override the -D option.
  data_directory: "{{ postgresql_data_directory }}"
  listen_addresses: "*"
  port: "{{ postgresql_port }}"
  hba_file: "{{ postgresql_config_directory }}/pg_hba.conf"
  # The clients of a build from source look in /tmp.
  unix_socket_directories: "{{ __postgresql_socket_directory }}{{ ', /tmp' if __postgresql_prefix else '' }}"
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
  # The cluster manager connects as a superuser, as do backups, exporters and an operator investigating exhausted connections.
  superuser_reserved_connections: 10
  max_wal_senders: 10
  max_replication_slots: 10
  # Enough for a short standby outage, and bounded so that a standby that never returns cannot fill the disk.
  wal_keep_size: 512MB
  max_slot_wal_keep_size: 8GB
  # For backups and subscribers. The cluster's standbys set a shorter value in their primary_conninfo.
  wal_sender_timeout: "{{ postgresql_timeouts.wal_sender_timeout }}"
  wal_receiver_timeout: "{{ postgresql_timeouts.wal_receiver_timeout }}"
  wal_receiver_status_interval: "{{ postgresql_timeouts.wal_receiver_status_interval }}"
  # A promotion request that arrives just after the loss of the primary waits this long; the default is 5 s.
  wal_retrieve_retry_interval: 500ms
  tcp_keepalives_idle: 5
  tcp_keepalives_interval: 2
  tcp_keepalives_count: "{{ postgresql_timeouts.tcp_keepalives_count }}"
  log_line_prefix: "%m [%p] %q%u@%d "
  log_checkpoints: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
postgresql_version: "{{ __postgresql_version | default('') }}"
postgresql_cluster: main
postgresql_port: 5432
postgresql_data_directory: "/var/lib/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
postgresql_config_directory: "/etc/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
postgresql_prefix: ""
postgresql_bin_directory: "{{ __postgresql_prefix or '/usr/lib/postgresql/' ~ postgresql_version }}/bin"
postgresql_password_file: /var/lib/postgresql/.pgpass
postgresql_managed: true
postgresql_taken_over: false
postgresql_settings: {}
postgresql_hba: []
postgresql_ident: []
postgresql_limits: {}
# [{role, user}]: operating system users that log in as a differently named role over the socket.
postgresql_socket_users: []
postgresql_client_networks: []
postgresql_server_addresses: []
postgresql_peer_networks: []
postgresql_move_networks: []
postgresql_replication_user: pgha_replication
postgresql_rewind_user: pgha_rewind
postgresql_monitor_user: pgha_monitor
postgresql_replication_password: ""
postgresql_rewind_password: ""
postgresql_monitor_password: ""
postgresql_tls_ca_certificate: ""
postgresql_tls_ca_key: ""
postgresql_tls_names: []
postgresql_tls_days: 3650
postgresql_tls_renew_days: 1825
postgresql_tls_renew: false
postgresql_tls_own: {}
postgresql_tls_trusted: ""
postgresql_pooler_user: ""
postgresql_probe_addresses: []
postgresql_sizing: {}
postgresql_locale: C.UTF-8
# distribution, or pgdg: the packages of the PostgreSQL project.
postgresql_packages_from: distribution
# The WAL archive, such as a directory on a mounted share. Empty for none.
postgresql_archive_directory: ""
postgresql_archive_command: ""
postgresql_failover_slots: false
postgresql_replication_queries: false
# A WAL directory on a separate disk. Empty leaves the WAL where it is.
postgresql_wal_directory: ""
# Tablespace directories, identical on every node.
postgresql_tablespace_directories: []
postgresql_timeouts: "{{ (none | pgha.cluster.timeouts).postgresql }}"
postgresql_files_only: false
postgresql_extra_packages: []
postgresql_pgdg_mirror: ""
postgresql_pgdg_key: /usr/share/postgresql-common/pgdg/apt.postgresql.org.asc

---
# SPDX-License-Identifier: GPL-3.0-or-later
__pgbouncer_directory: /etc/pgha-pgbouncer
__pgbouncer_unit: /etc/systemd/system/pgha-pgbouncer.service
__pgbouncer_service:
  # It reads the port only at startup, and a changed unit restarts it.
  description: "PgBouncer on port {{ pgbouncer_port }}"
  lines:
    - Type=notify
    - "ExecStart=/usr/sbin/pgbouncer {{ __pgbouncer_directory }}/pgbouncer.ini"
    - ExecReload=/bin/kill -HUP $MAINPID
    # Lets running transactions finish.
    - KillSignal=SIGINT
__pgbouncer_defaults:
  pool_mode: transaction
  max_client_conn: 2000
  default_pool_size: 20
  # JDBC sends it.
  ignore_startup_parameters: extra_float_digits
  # The defaults of 15 s would outlast a failover.
  server_connect_timeout: 2
  server_login_retry: 0.2
  tcp_keepidle: 5
  tcp_keepintvl: 2
  tcp_keepcnt: 30
  log_connections: 0
  log_disconnections: 0
__pgbouncer_own:
  listen_addr: "*"
  listen_port: "{{ pgbouncer_port }}"
  unix_socket_dir: ""
  admin_users: "{{ pgbouncer_user }}"
  auth_type: hba
  auth_hba_file: "{{ __pgbouncer_directory }}/hba.conf"
  auth_file: "{{ __pgbouncer_directory }}/userlist.txt"
  auth_query: SELECT * FROM pgha_proxy.verifier($1)
  client_tls_sslmode: require
  client_tls_cert_file: "{{ __pgbouncer_directory }}/server.crt"
  client_tls_key_file: "{{ __pgbouncer_directory }}/server.key"
  server_tls_sslmode: verify-ca
  server_tls_ca_file: "{{ __pgbouncer_directory }}/ca.crt"

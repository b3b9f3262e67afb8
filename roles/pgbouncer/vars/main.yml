---
# SPDX-License-Identifier: GPL-3.0-or-later
__pgbouncer_directory: /etc/pgha-pgbouncer
__pgbouncer_unit: /etc/systemd/system/pgha-pgbouncer.service
__pgbouncer_service:
  description: "PgBouncer on port {{ pgbouncer_port }}"
  lines:
    - Type=notify
    - "ExecStart=/usr/sbin/pgbouncer {{ __pgbouncer_directory }}/pgbouncer.ini"
    - ExecReload=/bin/kill -HUP $MAINPID
    # Lets running transactions finish.
    - KillSignal=SIGINT
__pgbouncer_expiry_unit: /etc/systemd/system/pgha-pgbouncer-expiry.service
__pgbouncer_expiry_service:
  description: Resume a PgBouncer that stays paused
  lines:
    - >-
      ExecStart=/usr/local/sbin/pgha-pgbouncer-expiry {{ pgbouncer_port }} {{ __pgbouncer_directory }}/userlist.txt{{
      ' ' ~ __pgbouncer_directory ~ '/ca.crt' if pgbouncer_in_move else '' }}
__pgbouncer_pooling: >-
  {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__pgbouncer_found.proxies', 'defined')
  | map(attribute='__pgbouncer_found.proxies.pgbouncer') | pgha.cluster.pooling(pgbouncer_settings) }}
# Before 1.20, auth_query can only run in the database that the client asks for.
__pgbouncer_lookup: >-
  {{ {'auth_dbname': 'postgres'}
  if pgbouncer_central_lookup and __pgbouncer_found.proxies.pgbouncer.version | pgha.cluster._has('PGBOUNCER_AUTH_DBNAME') else {} }}
__pgbouncer_restarts: >-
  {{ lookup('ansible.builtin.template', 'pgbouncer.ini.j2') | pgha.cluster._restarts('pgbouncer', __pgbouncer_found.proxies.pgbouncer.settings) }}
__pgbouncer_defaults:
  max_client_conn: 2000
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
  auth_query: SELECT * FROM information_schema.pgha_verifier($1)
  client_tls_sslmode: require
  client_tls_cert_file: "{{ __pgbouncer_directory }}/server.crt"
  client_tls_key_file: "{{ __pgbouncer_directory }}/server.key"
  server_tls_sslmode: verify-ca
  server_tls_ca_file: "{{ __pgbouncer_directory }}/ca.crt"

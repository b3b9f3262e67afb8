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
# pg_dump leaves this schema out, so the owner of a database can restore its own dump.
__pgbouncer_function: information_schema.pgha_verifier
__pgbouncer_look: >-
  SELECT EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure('{{ __pgbouncer_function }}(text)') AND prosrc = %(source)s
  AND proowner = 'postgres'::regrole AND NOT has_function_privilege('public', oid, 'EXECUTE')
  AND has_function_privilege(%(user)s, oid, 'EXECUTE') AND has_database_privilege(%(user)s, current_database(), 'CONNECT')) AS current,
  to_regprocedure('pgha_proxy.verifier(text)') IS NOT NULL AS former
__pgbouncer_create: >-
  DROP FUNCTION IF EXISTS {{ __pgbouncer_function }}(text);
  CREATE FUNCTION {{ __pgbouncer_function }}(text) RETURNS TABLE (usename text, passwd text)
  LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %(source)s;
  REVOKE ALL ON FUNCTION {{ __pgbouncer_function }}(text) FROM PUBLIC;
  DO $$BEGIN IF NOT has_database_privilege('{{ pgbouncer_user }}', current_database(), 'CONNECT') THEN
  EXECUTE 'GRANT CONNECT ON DATABASE ' || quote_ident(current_database()) || ' TO {{ pgbouncer_user }}'; END IF; END$$;
  GRANT USAGE ON SCHEMA information_schema TO {{ pgbouncer_user }};
  GRANT EXECUTE ON FUNCTION {{ __pgbouncer_function }}(text) TO {{ pgbouncer_user }}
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
  auth_query: SELECT * FROM {{ __pgbouncer_function }}($1)
  client_tls_sslmode: require
  client_tls_cert_file: "{{ __pgbouncer_directory }}/server.crt"
  client_tls_key_file: "{{ __pgbouncer_directory }}/server.key"
  server_tls_sslmode: verify-ca
  server_tls_ca_file: "{{ __pgbouncer_directory }}/ca.crt"

---
# SPDX-License-Identifier: GPL-3.0-or-later
__pgpool_directory: /etc/pgha-pgpool
__pgpool_run_directory: /run/pgha-pgpool
__pgpool_unit: /etc/systemd/system/pgha-pgpool.service
__pgpool_keepalive_unit: /etc/systemd/system/pgha-pgpool-keepalive.service
__pgpool_passwords: "{{ pgpool_passwords | combine({'pgha_probe': pgpool_probe_password} if pgpool_probe_password else {}) }}"
# In the foreground, and without the node states of its last run.
__pgpool_command: >-
  /usr/sbin/pgpool -n -D -F {{ __pgpool_directory }}/pcp.conf -a {{ __pgpool_directory }}/pool_hba.conf -k {{ __pgpool_directory }}/key
__pgpool_service:
  description: Pgpool-II
  lines:
    - "ExecStart={{ __pgpool_command }} -f {{ __pgpool_directory }}/pgpool.conf"
    - ExecReload=/bin/kill -HUP $MAINPID
    # SIGTERM would wait for the last client.
    - KillSignal=SIGINT
    - RuntimeDirectory=pgha-pgpool
    - RemoveIPC=yes
__pgpool_restarts: >-
  {{ lookup('ansible.builtin.template', 'pgpool.conf.j2') | pgha.cluster._restarts('pgpool', __pgpool_found.proxies.pgpool.settings) }}
__pgpool_defaults:
  # Each client takes a process, and a connection to the primary and to a standby.
  num_init_children: 64
  max_pool: 1
  # A cached connection would keep its standby, or outlive its node's role.
  connection_cache: false
  load_balance_mode: true
  # A standby may lack the session's last commit. So a session stays on the primary once it has written.
  disable_load_balance_on_write: always
  # Even then, a statement that was prepared on the standby still runs there. So only a session that asks for it reads from one.
  app_name_redirect_preference_list: "standby-reads.*:standby"
  # A further client gets an error instead of waiting without limit.
  reserved_connections: 1
# HAProxy follows the roles, so Pgpool-II has no node to detach, attach or promote (docs/adr/proxies.md).
__pgpool_own:
  # The first match counts, so the databases that the user has not listed are read from the primary.
  database_redirect_preference_list: "{{ [pgpool_settings.database_redirect_preference_list | default(''), '.*:primary'] | select | join(',') }}"
  backend_clustering_mode: streaming_replication
  listen_addresses: "*"
  port: "{{ pgpool_port }}"
  pcp_listen_addresses: ""
  pcp_socket_dir: "{{ __pgpool_run_directory }}"
  pid_file_name: "{{ __pgpool_run_directory }}/pgpool.pid"
  logdir: "{{ __pgpool_run_directory }}"
  backend_hostname0: 127.0.0.1
  backend_port0: "{{ pgpool_write_port }}"
  backend_weight0: 0
  backend_flag0: ALWAYS_PRIMARY|DISALLOW_TO_FAILOVER
  backend_hostname1: 127.0.0.1
  backend_port1: "{{ pgpool_read_port }}"
  backend_weight1: 1
  backend_flag1: DISALLOW_TO_FAILOVER
  failover_on_backend_error: false
  failover_on_backend_shutdown: false
  health_check_period: 0
  sr_check_period: 0
  auto_failback: false
  detach_false_primary: false
  use_watchdog: false
  enable_pool_hba: true
  pool_passwd: "{{ __pgpool_directory }}/pool_passwd"
  ssl: true
  ssl_cert: "{{ __pgpool_directory }}/server.crt"
  ssl_key: "{{ __pgpool_directory }}/server.key"
  ssl_ca_cert: "{{ __pgpool_directory }}/ca.crt"

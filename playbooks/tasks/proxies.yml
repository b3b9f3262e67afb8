---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the entry point `__pgha_entry` of each proxy role in `__pgha_proxies`.
- name: Run the roles of the proxies
  ansible.builtin.include_role:
    name: "pgha.cluster.{{ __pgha_proxy }}"
    tasks_from: "{{ __pgha_entry }}"
  loop: "{{ __pgha_proxies }}"
  loop_control:
    loop_var: __pgha_proxy
  vars:
    haproxy_cluster: "{{ pgha_config.cluster_name }}"
    haproxy_nodes: "{{ pgha_config.proxies.nodes }}"
    haproxy_postgresql_port: "{{ pgha_config.proxies.port }}"
    haproxy_health_port: "{{ pgha_config.health_port }}"
    haproxy_write_port: "{{ pgha_config.proxies.haproxy.write_port }}"
    haproxy_read_port: "{{ pgha_config.proxies.haproxy.read_port }}"
    haproxy_replicas: "{{ pgha_config.proxies.replicas }}"
    haproxy_replica_port: "{{ pgha_config.proxies.replica_port }}"
    haproxy_max_lag: "{{ pgha_config.proxies.haproxy.max_lag }}"
    haproxy_sources: "{{ pgha_config.proxy_access.haproxy_sources }}"
    haproxy_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
    haproxy_managed: "{{ pgha_config.proxies.mover == 'pacemaker' }}"

    pgbouncer_cluster: "{{ pgha_config.cluster_name }}"
    pgbouncer_port: "{{ pgha_config.proxies.pgbouncer.port }}"
    pgbouncer_primary: "{{ pgha_config.proxies.primary }}"
    pgbouncer_databases: "{{ pgha_config.databases | selectattr('state', 'eq', 'present') | map(attribute='name') }}"
    pgbouncer_sources: "{{ pgha_config.client_networks }}"
    pgbouncer_hba: "{{ pgha_config.proxy_access.pooler_lines }}"
    pgbouncer_admin_sources: "{{ pgha_topology.database_addresses }}"
    pgbouncer_password: "{{ pgha_secrets.proxy_password }}"
    pgbouncer_probe_password: "{{ pgha_secrets.probe_password }}"
    pgbouncer_probe_sources: "{{ pgha_config.proxies.probe_sources }}"
    # The other side has to create the function there, and may run an earlier release.
    pgbouncer_central_lookup: "{{ not pgha_config.peer and not pgha_config.move }}"
    pgbouncer_settings: "{{ pgha_config.proxies.pgbouncer.settings }}"
    pgbouncer_in_move: "{{ pgha_config.move | length > 0 }}"
    pgbouncer_tls_trusted: "{{ pgha_secrets.tls_ca_certificate ~ pgha_config.authorities }}"
    pgbouncer_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
    pgbouncer_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
    pgbouncer_tls_names: "{{ pgha_config.proxy_names }}"
    pgbouncer_tls_own: "{{ pgha_config.own_tls }}"

    pgpool_cluster: "{{ pgha_config.cluster_name }}"
    pgpool_port: "{{ pgha_config.proxies.pgpool.port }}"
    pgpool_write_port: "{{ pgha_config.proxies.haproxy.write_port }}"
    pgpool_read_port: "{{ pgha_config.proxies.haproxy.read_port }}"
    pgpool_passwords: >-
      {{ pgha_config.users | selectattr('state', 'eq', 'present') | selectattr('password', 'defined') | items2dict(key_name='name', value_name='password') }}
    pgpool_probe_password: "{{ pgha_secrets.probe_password }}"
    pgpool_probe_sources: "{{ pgha_config.proxies.probe_sources }}"
    pgpool_key: "{{ pgha_secrets.pgpool_key }}"
    pgpool_sources: "{{ pgha_config.client_networks }}"
    pgpool_hba: "{{ pgha_config.proxy_access.pooler_lines }}"
    pgpool_settings: "{{ pgha_config.proxies.pgpool.settings }}"
    pgpool_tls_trusted: "{{ pgha_secrets.tls_ca_certificate ~ pgha_config.authorities }}"
    pgpool_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
    pgpool_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
    pgpool_tls_names: "{{ pgha_config.proxy_names }}"
    pgpool_tls_own: "{{ pgha_config.own_tls }}"

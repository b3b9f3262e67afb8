---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the proxy roles.
__pgha_wanted: >-
  {{ ['haproxy', 'pgbouncer', 'pgpool'] | select('in', __pgha_proxies | dict2items | selectattr('value') | map(attribute='key'))
  if inventory_hostname in __pgha_proxies.hosts else [] }}
__pgha_proxy_names: >-
  {{ ['DNS:localhost'] | union(__pgha_proxies.certificate_names) | union(hostvars[pgha_topology.database | first] | pgha.cluster.tls_names) | sort }}

haproxy_cluster: "{{ __pgha_cluster_name }}"
haproxy_nodes: "{{ __pgha_proxies.nodes }}"
haproxy_postgresql_port: "{{ __pgha_proxies.port }}"
haproxy_health_port: "{{ __pgha_health_port }}"
haproxy_write_port: "{{ __pgha_proxies.haproxy.write_port }}"
haproxy_read_port: "{{ __pgha_proxies.haproxy.read_port }}"
haproxy_max_lag: "{{ __pgha_proxies.haproxy.max_lag }}"
haproxy_sources: "{{ __pgha_access.haproxy_sources }}"
haproxy_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
haproxy_managed: "{{ __pgha_proxies.mover == 'pacemaker' }}"

pgbouncer_cluster: "{{ __pgha_cluster_name }}"
pgbouncer_port: "{{ __pgha_proxies.pgbouncer.port }}"
pgbouncer_primary: "{{ __pgha_proxies.primary }}"
pgbouncer_databases: "{{ __pgha_databases | selectattr('state', 'eq', 'present') | map(attribute='name') }}"
pgbouncer_sources: "{{ __pgha_client_networks }}"
pgbouncer_hba: "{{ __pgha_access.pooler_lines }}"
pgbouncer_admin_sources: "{{ pgha_topology.database_addresses }}"
pgbouncer_password: "{{ pgha_secrets.proxy_password }}"
pgbouncer_settings: "{{ __pgha_proxies.pgbouncer.settings }}"
pgbouncer_tls_trusted: "{{ __pgha_trusted }}"
pgbouncer_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
pgbouncer_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
pgbouncer_tls_names: "{{ __pgha_proxy_names }}"
pgbouncer_tls_own: "{{ __pgha_own_tls }}"
pgbouncer_tls_renew: "{{ __pgha_renew | default(false) }}"

pgpool_cluster: "{{ __pgha_cluster_name }}"
pgpool_port: "{{ __pgha_proxies.pgpool.port }}"
pgpool_write_port: "{{ __pgha_proxies.haproxy.write_port }}"
pgpool_read_port: "{{ __pgha_proxies.haproxy.read_port }}"
pgpool_passwords: >-
  {{ __pgha_users | selectattr('state', 'eq', 'present') | selectattr('password', 'defined') | items2dict(key_name='name', value_name='password') }}
pgpool_key: "{{ pgha_secrets.pgpool_key }}"
pgpool_sources: "{{ __pgha_client_networks }}"
pgpool_hba: "{{ __pgha_access.pooler_lines }}"
pgpool_settings: "{{ __pgha_proxies.pgpool.settings }}"
pgpool_tls_trusted: "{{ __pgha_trusted }}"
pgpool_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
pgpool_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
pgpool_tls_names: "{{ __pgha_proxy_names }}"
pgpool_tls_own: "{{ __pgha_own_tls }}"
pgpool_tls_renew: "{{ __pgha_renew | default(false) }}"

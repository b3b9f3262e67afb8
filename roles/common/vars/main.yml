---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_tested_platforms: [Debian 12, Debian 13]

# Which of the roles that are independent of the stack run on this host, apart from the proxies.
__common_features:
  etcd: "{{ inventory_hostname in pgha_config.etcd_layout.members | default({}) }}"
  keepalived: "{{ pgha_config.local_proxies | length > 0 and pgha_config.proxies.mover == 'keepalived' }}"
  monitoring: "{{ pgha_config.monitoring and inventory_hostname in pgha_topology.database }}"
  pgbackrest: "{{ pgha_config.backup | length > 0 and inventory_hostname in pgha_topology.database + [pgha_topology.backup] }}"
# The PGDG repository is added later.
__common_late_roles: "{{ ['patroni', 'pgbackrest', 'pgbouncer', 'pgpool'] if pgha_config.package_source.packages_from | default('') == 'pgdg' else [] }}"
__common_early_roles: >-
  {{ (__common_stack_roles + pgha_config.local_proxies + __common_features | dict2items | selectattr('value') | map(attribute='key'))
  | reject('in', __common_late_roles) }}
# Only the entries of those roles are evaluated.
__common_packages_of:
  corosync: "{{ __corosync_packages + (__corosync_qdevice_packages if pgha_topology.vote else []) }}"
  fencing: "{{ __fencing_wanted }}"
  monitoring: "{{ __monitoring_exporters | selectattr('wanted') | map(attribute='packages') }}"
  postgresql: "{{ __postgresql_early_packages }}"
  drbd: "{{ __drbd_packages }}"
  etcd: "{{ __etcd_packages }}"
  failover_agent: "{{ __failover_agent_packages }}"
  haproxy: "{{ __haproxy_packages }}"
  keepalived: "{{ __keepalived_packages }}"
  pacemaker: "{{ __pacemaker_packages }}"
  patroni: "{{ __patroni_packages }}"
  pgbackrest: "{{ __pgbackrest_packages }}"
  pgbouncer: "{{ __pgbouncer_packages }}"
  pgpool: "{{ __pgpool_packages }}"
  vote_host: "{{ __vote_host_packages }}"
  vote_relay: "{{ __vote_relay_packages }}"
  zookeeper: "{{ __zookeeper_packages }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Values that every playbook derives from the inventory. Ansible evaluates them at each use.
# remove_standby.yml sets pgha_leaving for the playbooks that it imports.
__pgha_leaving: "{{ pgha_leaving | default('') }}"
# restore.yml and upgrade.yml set __pgha_operation for the deploy that they import: bare_restore, restore or upgrade.
__pgha_deploy_for: "{{ __pgha_operation | default('') }}"
pgha_servers: >-
  {{ hostvars | pgha.cluster.servers(groups['pgha_database'] | default([]), groups['pgha_vote'] | default([]),
  __pgha_leaving, groups['pgha_proxy'] | default([]), backup=groups['pgha_backup'] | default([])) }}
# Derived from the variables of all hosts, which is slow, so a long playbook caches it as a fact of the same name. (A condition
# here would not help: Jinja evaluates every name in an expression, whichever branch it takes.) After discovery, each node keeps
# its existing Corosync node ID.
pgha_topology: >-
  {{ pgha_servers | pgha.cluster.topology(pgha_networks, __pgha_virtual_addresses,
  hostvars | pgha.cluster.node_ids(groups['pgha_database'], __pgha_stack)) }}
# Read from a node's variables, because the path usually contains inventory_dir, which the controller lacks. Made absolute,
# because tasks differ in whether they expand ~ and in their working directory.
pgha_secrets_file: >-
  {{ hostvars[groups['pgha_database'] | first].pgha_secrets_file | trim | expanduser | realpath
  if hostvars[groups['pgha_database'] | first].pgha_secrets_file else '' }}
pgha_secrets: "{{ hostvars['localhost']['secrets_values'] }}"

# Set here because an installed collection has no ansible.cfg. Without pipelining, an unprivileged SSH user cannot pass a task's
# files to postgres, and the first deploy fails at the PostgreSQL tasks.
ansible_pipelining: true
# The environment of the tasks on the hosts.
pgha_module_environment: {}

# Every timeout derives from the failure tolerance (docs/adr/S7-a-stall-is-not-a-failure.md). hostvars holds only the values that
# the inventory sets explicitly, and not the role defaults, which refer to this variable.
pgha_timeouts: >-
  {{ pgha_failure_tolerance_seconds | pgha.cluster.normalise('failure_tolerance_seconds') | pgha.cluster.timeouts(stack=__pgha_stack,
  nodes=groups['pgha_database'] | difference([__pgha_leaving]) | length,
  ping_targets=pgha_ping_targets | pgha.cluster.normalise('ping_targets') | length,
  variables=hostvars[inventory_hostname], settings=__pgha_postgresql_settings) }}
corosync_timeouts: "{{ pgha_timeouts.corosync }}"
drbd_timeouts: "{{ pgha_timeouts.drbd }}"
failover_agent_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
postgresql_timeouts: "{{ pgha_timeouts.postgresql }}"
stack_drbd_timeouts: "{{ pgha_timeouts }}"
stack_keepalived_timeouts: "{{ pgha_timeouts }}"
stack_pacemaker_timeouts: "{{ pgha_timeouts }}"

# PostgreSQL, the same on every stack.
postgresql_managed: true
postgresql_settings: "{{ __pgha_postgresql_settings }}"
postgresql_client_networks: "{{ __pgha_client_networks + __pgha_proxies.addresses }}"
postgresql_server_addresses: "{{ pgha_topology.database_addresses }}"
postgresql_replication_password: "{{ pgha_secrets.replication_password }}"
postgresql_rewind_password: "{{ pgha_secrets.rewind_password }}"
postgresql_monitor_password: "{{ pgha_secrets.monitor_password }}"
postgresql_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
postgresql_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
postgresql_tls_names: >-
  {{ pgha_topology.certificate_names[inventory_hostname] | union(__pgha_proxies.certificate_names if __pgha_proxies.haproxy else [])
  | union(hostvars[inventory_hostname] | pgha.cluster.tls_names) | sort }}
postgresql_tls_own: "{{ __pgha_own_tls }}"
postgresql_tls_trusted: "{{ __pgha_authorities }}"
# rotate_secrets.yml sets __pgha_renew for the deploy that it imports.
postgresql_tls_renew: "{{ __pgha_renew | default(false) }}"
postgresql_pooler_user: "{{ 'pgha_proxy' if __pgha_proxies.pgbouncer else '' }}"

postgresql_archive_command: "{{ '/usr/local/sbin/pgha-pgbackrest-archive %p' if __pgha_backup else '' }}"
postgresql_failover_slots: "{{ (__pgha_stack | pgha.cluster.capabilities).failover_slots }}"
# After tasks/find_primary.yml.
__pgha_backup_primary: >-
  {{ groups['pgha_database'] | map('extract', hostvars) | selectattr('__pgha_is_primary', 'defined') | selectattr('__pgha_is_primary')
  | map(attribute='inventory_hostname') | first }}
# The user's own certificates.
__pgha_own_tls: "{{ pgha_tls | pgha.cluster.normalise('tls') | pgha.cluster.own_tls }}"
__pgha_authorities: "{{ hostvars | pgha.cluster.authorities(pgha_topology.hosts | map(attribute='name')) }}"
__pgha_trusted: "{{ pgha_secrets.tls_ca_certificate ~ __pgha_authorities }}"

# The proxies. The values are those of a node, because the port of PostgreSQL may be set only for that group.
__pgha_proxies: "{{ pgha_topology | pgha.cluster.proxies(hostvars[groups['pgha_database'] | first]) }}"
__pgha_access: "{{ __pgha_proxies | pgha.cluster.proxy_access(hostvars, pgha_topology, inventory_hostname) }}"
__pgha_all_poolers: >-
  {{ __pgha_poolers + (__pgha_proxies | pgha.cluster.poolers(hostvars['localhost']['secrets_values']['proxy_password'] | default(''))) }}
stack_pacemaker_proxy_vip: "{{ {'address': __pgha_proxies.vip, 'prefix': __pgha_proxies.prefix} if __pgha_proxies.mover == 'pacemaker' else {} }}"

# The health endpoints and the exporters.
__pgha_manager: "{{ (__pgha_stack | pgha.cluster.capabilities).manager }}"
pgha_health_sources: "{{ pgha_topology | pgha.cluster.health_sources(__pgha_client_networks + __pgha_monitors, __pgha_poolers) }}"
__pgha_monitoring_ports: >-
  {{ ([__pgha_health_port] if __pgha_health_port else [])
  + (['node', 'postgres', 'hacluster'] | map('pgha.cluster.exporter_port') | list if __pgha_monitoring else []) }}
host_further_firewall: "{{ __pgha_monitoring_firewall + __pgha_backup_firewall }}"
__pgha_backup_hosts: "{{ pgha_topology.database + [pgha_topology.backup] | select | list }}"
__pgha_backup_firewall: >-
  {{ [{'name': 'pgbackrest', 'protocol': 'tcp', 'ports': [__pgha_backup.port | string],
  'sources': __pgha_backup_hosts | map('extract', pgha_topology.addresses) | flatten}]
  if __pgha_backup and inventory_hostname in __pgha_backup_hosts else [] }}
__pgha_monitoring_firewall: >-
  {{ [{'name': 'monitoring', 'protocol': 'tcp', 'ports': __pgha_monitoring_ports | map('string') | list, 'sources': pgha_health_sources}]
  if __pgha_monitoring_ports and inventory_hostname in pgha_topology.database else [] }}
failover_agent_cluster_name: "{{ __pgha_cluster_name }}"

# Relative to the current directory: a module would resolve it from the playbook's directory.
__pgha_output_path: "{{ __pgha_output_directory | expanduser | realpath }}"

# The expected state that the status compares the cluster with.
pgha_expected:
  cluster: "{{ __pgha_cluster_name }}"
  stack: "{{ __pgha_stack }}"
  mode: "{{ __pgha_replication_mode }}"
  virtual: "{{ __pgha_virtual_addresses }}"
  vote: "{{ pgha_topology.vote or '' }}"
  fenced: "{{ pgha_topology.database if __pgha_watchdog else pgha_topology.fence_devices | map(attribute='server') | unique }}"
  accept_split_brain: "{{ __pgha_accept_split_brain }}"
  command: >-
    {{ playbook_dir | pgha.cluster.how_to_call(ansible_playbook_python | dirname ~ '/ansible-playbook',
    ansible_inventory_sources, __pgha_playbook_options, lookup('ansible.builtin.env', 'PWD')) }}

# The user's variables in canonical form, with the schema's defaults. Playbooks read only these, because a task cannot override
# -e.
__pgha_accept: "{{ pgha_accept | pgha.cluster.normalise('accept') }}"
__pgha_accept_hba_bypass: "{{ pgha_accept_hba_bypass | pgha.cluster.normalise('accept_hba_bypass') }}"
__pgha_accept_loss: "{{ pgha_accept_loss | pgha.cluster.normalise('accept_loss') }}"
__pgha_accept_split_brain: "{{ pgha_accept_split_brain | pgha.cluster.normalise('accept_split_brain') }}"
__pgha_addresses: "{{ pgha_addresses | pgha.cluster.normalise('addresses') }}"
__pgha_backup: "{{ pgha_backup | pgha.cluster.normalise('backup') }}"
__pgha_backup_type: "{{ pgha_backup_type | pgha.cluster.normalise('backup_type') }}"
__pgha_client_networks: "{{ pgha_client_networks | pgha.cluster.normalise('client_networks') }}"
__pgha_clone_max_rate: "{{ pgha_clone_max_rate | pgha.cluster.normalise('clone_max_rate') }}"
__pgha_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__pgha_confirm: "{{ pgha_confirm | pgha.cluster.normalise('confirm') }}"
__pgha_databases: "{{ pgha_databases | pgha.cluster.normalise('databases') }}"
__pgha_drill_client: "{{ pgha_drill_client | pgha.cluster.normalise('drill_client') }}"
__pgha_drill_faults: "{{ pgha_drill_faults | pgha.cluster.normalise('drill_faults') }}"
__pgha_fence_test: "{{ pgha_fence_test | pgha.cluster.normalise('fence_test') }}"
__pgha_health_port: "{{ pgha_health_port | pgha.cluster.normalise('health_port') }}"
__pgha_maintenance: "{{ pgha_maintenance | pgha.cluster.normalise('maintenance') }}"
__pgha_memory: "{{ pgha_memory | pgha.cluster.normalise('memory') }}"
__pgha_monitoring: "{{ pgha_monitoring | pgha.cluster.normalise('monitoring') }}"
__pgha_monitors: "{{ pgha_monitors | pgha.cluster.normalise('monitors') }}"
__pgha_output_directory: "{{ pgha_output_directory | pgha.cluster.normalise('output_directory') }}"
__pgha_playbook_options: "{{ pgha_playbook_options | pgha.cluster.normalise('playbook_options') }}"
__pgha_poolers: "{{ pgha_poolers | pgha.cluster.normalise('poolers') }}"
__pgha_postgresql_settings: "{{ pgha_postgresql_settings | pgha.cluster.normalise('postgresql_settings') }}"
__pgha_primary: "{{ pgha_primary | pgha.cluster.normalise('primary') }}"
__pgha_rebuild: "{{ pgha_rebuild | pgha.cluster.normalise('rebuild') }}"
__pgha_replication_mode: "{{ pgha_replication_mode | pgha.cluster.normalise('replication_mode') }}"
__pgha_restart: "{{ pgha_restart | pgha.cluster.normalise('restart') }}"
__pgha_restore_point: "{{ pgha_restore_point | pgha.cluster.normalise('restore_point') }}"
__pgha_restore_timeline: "{{ pgha_restore_timeline | pgha.cluster.normalise('restore_timeline') }}"
__pgha_restore_to: "{{ pgha_restore_to | pgha.cluster.normalise('restore_to') }}"
__pgha_rotate: "{{ pgha_rotate | pgha.cluster.normalise('rotate') }}"
__pgha_service: "{{ pgha_service | pgha.cluster.normalise('service') }}"
__pgha_sizing: "{{ pgha_sizing | pgha.cluster.normalise('sizing') }}"
__pgha_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"
__pgha_status_file: "{{ pgha_status_file | pgha.cluster.normalise('status_file') }}"
__pgha_status_html: "{{ pgha_status_html | pgha.cluster.normalise('status_html') }}"
__pgha_status_query: "{{ pgha_status_query | pgha.cluster.normalise('status_query') }}"
__pgha_target: "{{ pgha_target | pgha.cluster.normalise('target') }}"
__pgha_thorough: "{{ pgha_thorough | pgha.cluster.normalise('thorough') }}"
__pgha_users: "{{ pgha_users | pgha.cluster.normalise('users') }}"
__pgha_verify_max_rate: "{{ pgha_verify_max_rate | pgha.cluster.normalise('verify_max_rate') }}"
__pgha_victim: "{{ pgha_victim | pgha.cluster.normalise('victim') }}"
__pgha_virtual_addresses: "{{ pgha_virtual_addresses | pgha.cluster.normalise('virtual_addresses') }}"
__pgha_watchdog: "{{ pgha_watchdog | pgha.cluster.normalise('watchdog') }}"

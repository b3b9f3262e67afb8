---
# SPDX-License-Identifier: GPL-3.0-or-later
# What every playbook derives from the inventory, evaluated where it is used.
__pgha_leaving: "{{ pgha_leaving | default('') }}"
pgha_servers: >-
  {{ hostvars | pgha.cluster.servers(groups['pgha_database'] | default([]), groups['pgha_vote'] | default([]),
  __pgha_leaving) }}
# Worked out of every server's variables; a long playbook does that once, and keeps it as a fact of the same name. (A condition
# here would not do: Jinja looks up every name of an expression, whichever branch it takes.) A server keeps the number by which
# the cluster knows it, once the playbook has looked at the servers.
pgha_topology: >-
  {{ pgha_servers | pgha.cluster.topology(pgha_networks, __pgha_virtual_addresses,
  hostvars | pgha.cluster.node_ids(groups['pgha_database'], __pgha_stack)) }}
# As a server sees it: the controller has no inventory_dir, by which an inventory names the place.
# And whole: one task knows ~ and another one does not, and each looks from another directory.
pgha_secrets_file: >-
  {{ hostvars[groups['pgha_database'] | first].pgha_secrets_file | trim | expanduser | realpath
  if hostvars[groups['pgha_database'] | first].pgha_secrets_file else '' }}
pgha_secrets: "{{ hostvars['localhost']['secrets_values'] }}"

# Not left to an ansible.cfg, which an installed collection does not bring along: a user who is not root could not hand the files
# of a task over to postgres, and the first deploy would end where PostgreSQL's tasks begin.
ansible_pipelining: true
# Where the role host has placed what keeps modules compiled (docs/adr/bytecode.md). Until then, Python finds nothing there.
pgha_module_environment:
  PYTHONPATH: /usr/local/lib/pgha/python

# Every timeout derives from the failure tolerance (docs/adr/S7-a-stall-is-not-a-failure.md). From hostvars come the values that
# the inventory sets itself: the roles' defaults, which refer to this, are not in there.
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

# PostgreSQL, the same under every stack.
postgresql_managed: true
postgresql_settings: "{{ __pgha_postgresql_settings }}"
postgresql_client_networks: "{{ __pgha_client_networks }}"
postgresql_server_addresses: "{{ pgha_topology.database_addresses }}"
postgresql_replication_password: "{{ pgha_secrets.replication_password }}"
postgresql_rewind_password: "{{ pgha_secrets.rewind_password }}"
postgresql_monitor_password: "{{ pgha_secrets.monitor_password }}"
postgresql_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
postgresql_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
postgresql_tls_names: "{{ pgha_topology.certificate_names[inventory_hostname] }}"

# What the status compares with.
pgha_expected:
  cluster: "{{ __pgha_cluster_name }}"
  stack: "{{ __pgha_stack }}"
  mode: "{{ __pgha_replication_mode }}"
  virtual: "{{ __pgha_virtual_addresses }}"
  vote: "{{ pgha_topology.vote or '' }}"
  fenced: "{{ pgha_topology.fence_devices | map(attribute='server') | unique }}"
  accept_split_brain: "{{ __pgha_accept_split_brain }}"
  command: >-
    {{ playbook_dir | pgha.cluster.how_to_call(ansible_playbook_python | dirname ~ '/ansible-playbook',
    ansible_inventory_sources, __pgha_playbook_options, lookup('ansible.builtin.env', 'PWD')) }}

# The user's variables in canonical form. Read them only here: a task cannot rewrite a value that -e has set.
__pgha_accept: "{{ pgha_accept | pgha.cluster.normalise('accept') }}"
__pgha_accept_loss: "{{ pgha_accept_loss | pgha.cluster.normalise('accept_loss') }}"
__pgha_accept_split_brain: "{{ pgha_accept_split_brain | pgha.cluster.normalise('accept_split_brain') }}"
__pgha_addresses: "{{ pgha_addresses | pgha.cluster.normalise('addresses') }}"
__pgha_client_networks: "{{ pgha_client_networks | pgha.cluster.normalise('client_networks') }}"
__pgha_clone_max_rate: "{{ pgha_clone_max_rate | pgha.cluster.normalise('clone_max_rate') }}"
__pgha_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__pgha_fence_test: "{{ pgha_fence_test | pgha.cluster.normalise('fence_test') }}"
__pgha_playbook_options: "{{ pgha_playbook_options | pgha.cluster.normalise('playbook_options') }}"
__pgha_postgresql_settings: "{{ pgha_postgresql_settings | pgha.cluster.normalise('postgresql_settings') }}"
__pgha_primary: "{{ pgha_primary | pgha.cluster.normalise('primary') }}"
__pgha_rebuild: "{{ pgha_rebuild | pgha.cluster.normalise('rebuild') }}"
__pgha_replication_mode: "{{ pgha_replication_mode | pgha.cluster.normalise('replication_mode') }}"
__pgha_restart: "{{ pgha_restart | pgha.cluster.normalise('restart') }}"
__pgha_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"
__pgha_status_file: "{{ pgha_status_file | pgha.cluster.normalise('status_file') }}"
__pgha_status_query: "{{ pgha_status_query | pgha.cluster.normalise('status_query') }}"
__pgha_target: "{{ pgha_target | pgha.cluster.normalise('target') }}"
__pgha_thorough: "{{ pgha_thorough | pgha.cluster.normalise('thorough') }}"
__pgha_victim: "{{ pgha_victim | pgha.cluster.normalise('victim') }}"
__pgha_virtual_addresses: "{{ pgha_virtual_addresses | pgha.cluster.normalise('virtual_addresses') }}"

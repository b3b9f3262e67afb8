---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_keepalived_topology: "{{ pgha_topology }}"
__stack_keepalived_peer: "{{ __stack_keepalived_topology.database | difference([inventory_hostname]) | first }}"
# Each server's addresses, in the same order on both; and the one in the clients' network.
__stack_keepalived_addresses: "{{ __stack_keepalived_topology.nodes | items2dict(key_name='name', value_name='addresses') }}"
__stack_keepalived_public: "{{ __stack_keepalived_topology.hosts | items2dict(key_name='name', value_name='address') }}"
__stack_keepalived_fenced: "{{ __stack_keepalived_topology.fence_devices | map(attribute='server') | unique }}"
__stack_keepalived_unit: "postgresql@{{ postgresql_version }}-{{ postgresql_cluster }}.service"
__stack_keepalived_run_directory: /run/pgha-agent

# What PostgreSQL is told over whatever the operator wants. For whom commits wait stands where the agent writes it, and
# nowhere else: a value here would come into force when the agent lets the primary go on alone.
__stack_keepalived_settings: >-
  {{ __stack_keepalived_input_postgresql_settings
  | combine(failover_agent_postgresql_settings | default({}), {'synchronous_standby_names': '', 'synchronous_commit': 'on'}) }}

# How this server follows the other one. The password comes from the password file; no part of it is a secret. Its
# timeouts derive from the failure tolerance.
__stack_keepalived_conninfo: >-
  {{ ['host=' ~ __stack_keepalived_topology.peers[__stack_keepalived_peer], 'port=' ~ postgresql_port,
  'user=' ~ postgresql_replication_user, 'application_name=' ~ inventory_hostname, 'passfile=' ~ postgresql_password_file,
  'sslmode=verify-ca', 'sslrootcert=' ~ postgresql_config_directory ~ '/pgha-ca.crt', 'connect_timeout=3',
  stack_keepalived_timeouts.conninfo] | join(' ') }}

# Where clients find the servers.
__stack_keepalived_virtual:
  - {kind: write, ip: "{{ __stack_keepalived_topology.virtual.write.address }}", prefix: "{{ __stack_keepalived_topology.virtual.write.prefix }}"}
  - {kind: read, ip: "{{ __stack_keepalived_topology.virtual.read.address }}", prefix: "{{ __stack_keepalived_topology.virtual.read.prefix }}"}
__stack_keepalived_moving: "{{ __stack_keepalived_virtual | map(attribute='ip') }}"

# What the agent's words mean for keepalived, and what they are before it has said any. Times three the worst of them is a
# fault, and not only a low priority: a server that neither writes nor follows has no readers.
__stack_keepalived_track_files:
  - {name: write, path: "{{ __stack_keepalived_run_directory }}/write", weight: 0, initial: 1}
  - {name: read, path: "{{ __stack_keepalived_run_directory }}/read", weight: 3, initial: -100}

# Who reaches which port when pgha_firewall is on.
__stack_keepalived_ports: "{{ __stack_keepalived_own_ports + (__stack_keepalived_relay_ports if stack_keepalived_relay else []) }}"
__stack_keepalived_own_ports:
  - name: failover_agent
    protocol: udp
    ports: ["{{ stack_keepalived_agent_port }}"]
    sources: "{{ __stack_keepalived_topology.database_addresses }}"
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ __stack_keepalived_topology.all_addresses + __stack_keepalived_input_client_networks }}"
__stack_keepalived_relay_ports:
  - name: vote_relay
    protocol: tcp
    ports: ["{{ stack_keepalived_relay | last }}"]
    sources: "{{ __stack_keepalived_topology.database_addresses }}"

# What the agent of this server has said of itself when it was looked at.
__stack_keepalived_itself: "{{ stack_keepalived_discovered.crm.itself[inventory_hostname] | default({}) }}"
__stack_keepalived_action: "{{ pgha_data_plan.actions[inventory_hostname] }}"
__stack_keepalived_begins: "{{ __stack_keepalived_action in ['initialise', 'adopt'] }}"
__stack_keepalived_reigns: "{{ __stack_keepalived_begins | bool or __stack_keepalived_itself['pgha-role'] | default('') == 'primary' }}"

# The user's variables in canonical form. Read them only here: a task cannot rewrite a value that -e has set.
__stack_keepalived_input_client_networks: "{{ pgha_client_networks | default(none) | pgha.cluster.normalise('client_networks') }}"
__stack_keepalived_input_clone_max_rate: "{{ pgha_clone_max_rate | default(none) | pgha.cluster.normalise('clone_max_rate') }}"
__stack_keepalived_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__stack_keepalived_input_fence_test: "{{ pgha_fence_test | default(none) | pgha.cluster.normalise('fence_test') }}"
__stack_keepalived_input_fence_test_unproven: "{{ pgha_fence_test_unproven | default(none) | pgha.cluster.normalise('fence_test_unproven') }}"
__stack_keepalived_input_firewall: "{{ pgha_firewall | default(none) | pgha.cluster.normalise('firewall') }}"
__stack_keepalived_input_hooks: "{{ pgha_hooks | default(none) | pgha.cluster.normalise('hooks') }}"
__stack_keepalived_input_ping_targets: "{{ pgha_ping_targets | default(none) | pgha.cluster.normalise('ping_targets') }}"
__stack_keepalived_input_postgresql_settings: "{{ pgha_postgresql_settings | default(none) | pgha.cluster.normalise('postgresql_settings') }}"
__stack_keepalived_input_rebuild: "{{ pgha_rebuild | default(none) | pgha.cluster.normalise('rebuild') }}"
__stack_keepalived_input_replication_mode: "{{ pgha_replication_mode | default(none) | pgha.cluster.normalise('replication_mode') }}"
__stack_keepalived_input_restart: "{{ pgha_restart | default(none) | pgha.cluster.normalise('restart') }}"
__stack_keepalived_input_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"

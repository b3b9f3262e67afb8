---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_node_topology: "{{ pgha_topology }}"
__common_node_stack: "{{ __common_node_input_stack | pgha.cluster.capabilities }}"
__common_node_programs:
  /usr/local/bin/pgha: node.cli
  /usr/local/sbin/pgha-catch-up: node.catch_up
  /usr/local/sbin/pgha-health: node.health
  /usr/local/sbin/pgha-notify: node.alerts
  /usr/local/sbin/pgha-observer: node.observer
  /usr/local/sbin/pgha-rejoin: node.rejoin.run
# The user that the cluster manager runs its own hooks as.
__common_node_hook_user: "{{ {'agent': 'pgha-agent', 'pacemaker': 'hacluster', 'patroni': 'nobody'}[__common_node_stack.manager] }}"
# The same arguments as in the stacks' clone.yml. The passwords come from the password file of postgres.
__common_node_standby:
  data_directory: "{{ postgresql_data_directory }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  wal_directory: "{{ postgresql_wal_directory or none }}"
  config_file: "{{ postgresql_config_directory }}/postgresql.conf"
  host: >-
    {{ __common_node_topology.peers[__common_node_topology.database | difference([inventory_hostname]) | first]
    if __common_node_stack.agent else __common_node_topology.primary_address }}
  port: "{{ postgresql_port | int }}"
  user: "{{ postgresql_replication_user }}"
  catalog_user: "{{ postgresql_rewind_user }}"
  slot: "{{ __common_node_topology.slots[inventory_hostname] }}"
  sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
  connection_elsewhere: "{{ not __common_node_stack.manages_auto_conf }}"
  max_rate: "{{ __common_node_input_clone_max_rate }}"
__common_node_config:
  cluster: "{{ __common_node_input_cluster_name }}"
  name: "{{ inventory_hostname }}"
  stack: "{{ __common_node_input_stack }}"
  mode: "{{ __common_node_input_replication_mode }}"
  agent: "{{ __common_node_stack.agent }}"
  patroni: "{{ __common_node_stack.manager == 'patroni' }}"
  streaming: "{{ __common_node_stack.streaming }}"
  tolerance: "{{ pgha_timeouts.tolerance }}"
  unit: "{{ __common_node_input_service.unit if __common_node_input_service else '' }}"
  data_directory: "{{ '' if __common_node_input_service else postgresql_data_directory }}"
  port: "{{ postgresql_port | default(5432) | int }}"
  rejoin: "{{ __common_node_input_rejoin }}"
  health_port: "{{ __common_node_input_health_port }}"
  allowed: "{{ pgha_health_sources }}"
  peers: "{{ __common_node_topology.peers }}"
  config_directory: "{{ '' if __common_node_input_service else postgresql_config_directory }}"
  proxies: "{{ __pgha_proxies.ports | default([]) }}"
  hook_user: "{{ __common_node_hook_user }}"
  failover_slots: "{{ __postgresql_syncs_slots | default(false) }}"
__common_node_files:
  - {path: /etc/pgha, state: directory, mode: "0755"}
  - path: /etc/pgha/node.json
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'node.json.j2') }}"
  - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
  - path: /usr/local/lib/pgha/alert-agent
    mode: "0755"
    content: "{{ lookup('ansible.builtin.file', 'alert-agent', rstrip=false) }}"
  - path: /etc/systemd/system/pgha-observer.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-observer.service.j2') }}"
  - path: /etc/systemd/system/pgha-health.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-health.service.j2') }}"
  - path: /etc/systemd/system/pgha-rejoin.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-rejoin.service.j2') }}"
  - path: /etc/systemd/system/pgha-catch-up.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-catch-up.service.j2') }}"

# Normalized user variables. Read them only here: a task cannot overwrite a value that -e has set.
__common_node_input_clone_max_rate: "{{ pgha_clone_max_rate | pgha.cluster.normalise('clone_max_rate') }}"
__common_node_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__common_node_input_health_port: "{{ pgha_health_port | pgha.cluster.normalise('health_port') }}"
__common_node_input_hooks: "{{ pgha_hooks | pgha.cluster.normalise('hooks') }}"
__common_node_input_rejoin: "{{ pgha_rejoin | pgha.cluster.normalise('rejoin') }}"
__common_node_input_replication_mode: "{{ pgha_replication_mode | pgha.cluster.normalise('replication_mode') }}"
__common_node_input_service: "{{ pgha_service | pgha.cluster.normalise('service') }}"
__common_node_input_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"

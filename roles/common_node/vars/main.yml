---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_node_stack: "{{ pgha_config.capabilities }}"
__common_node_programs:
  /usr/local/bin/pgha: node.cli
  /usr/local/sbin/pgha-catch-up: node.catch_up
  /usr/local/sbin/pgha-control: control.service
  /usr/local/sbin/pgha-health: node.health
  /usr/local/sbin/pgha-notify: node.alerts
  /usr/local/sbin/pgha-observer: node.observer
  /usr/local/sbin/pgha-rejoin: node.rejoin.run
# The user that the cluster manager runs its own hooks as.
__common_node_hook_user: "{{ {'agent': 'pgha-agent', 'pacemaker': 'hacluster', 'patroni': 'nobody'}[__common_node_stack.manager] }}"
# How a rebuild and the automatic rejoin copy the primary's data. The passwords come from the password file of postgres.
__common_node_standby:
  data_directory: "{{ postgresql_data_directory }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  wal_directory: "{{ postgresql_wal_directory or none }}"
  config_file: "{{ postgresql_config_directory }}/postgresql.conf"
  # Where no fixed address leads to the primary, the node asks its cluster manager.
  host: >-
    {{ pgha_topology.peers[pgha_topology.database | difference([inventory_hostname]) | first]
    if __common_node_stack.agent and pgha_topology.database | length == 2 else pgha_topology.primary_address }}
  port: "{{ postgresql_port | int }}"
  user: "{{ postgresql_replication_user }}"
  catalog_user: "{{ postgresql_rewind_user }}"
  slot: "{{ pgha_topology.slots[inventory_hostname] }}"
  sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
  connection_elsewhere: "{{ not __common_node_stack.manages_auto_conf }}"
  max_rate: "{{ pgha_config.clone_max_rate }}"
__common_node_config:
  cluster: "{{ pgha_config.cluster_name }}"
  name: "{{ inventory_hostname }}"
  stack: "{{ pgha_config.stack }}"
  mode: "{{ pgha_config.replication_mode }}"
  agent: "{{ __common_node_stack.agent }}"
  patroni: "{{ __common_node_stack.manager == 'patroni' }}"
  streaming: "{{ __common_node_stack.streaming }}"
  tolerance: "{{ pgha_timeouts.tolerance }}"
  unit: "{{ pgha_config.service.unit if pgha_config.service else '' }}"
  instance: "{{ {} if pgha_config.service else __postgresql_instance }}"
  rejoin: "{{ pgha_config.rejoin }}"
  health_port: "{{ pgha_config.health_port }}"
  allowed: "{{ pgha_health_sources }}"
  monitors: "{{ pgha_config.metrics_sources }}"
  peers: "{{ pgha_topology.peers }}"
  zones: "{{ pgha_topology.zones }}"
  proxies: "{{ pgha_config.proxies.ports | default([]) }}"
  vips: "{{ pgha_config.proxies.vip_ports | default([]) }}"
  packages: "{{ __postgresql_extra_packages | default([]) if pgha_config.packages else [] }}"
  hook_user: "{{ __common_node_hook_user }}"
  failover_slots: "{{ __postgresql_syncs_slots | default(false) }}"
__common_node_files:
  - {path: /etc/pgha, state: directory, mode: "0755"}
  - path: /etc/pgha/node.json
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'node.json.j2') }}"
  # The URL of a webhook is often its password.
  - {path: /etc/pgha/hooks.json, mode: "0600", content: "{{ pgha_config.hooks | to_nice_json }}\n", secret: true}
  - {path: /etc/pgha/control.json, mode: "0600", content: "{{ lookup('ansible.builtin.template', 'control.json.j2') }}", secret: true}
  - path: /etc/pgha/probe.json
    mode: "0600"
    content: "{{ {'password': pgha_secrets.probe_password} | to_json }}\n"
    secret: true
    only_if: "{{ pgha_config.proxies.probe_sources | default([]) | length > 0 }}"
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
  - path: /etc/systemd/system/pgha-control.socket
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-control.socket.j2') }}"
  - path: /etc/systemd/system/pgha-control@.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-control.service.j2') }}"
  - path: /etc/systemd/system/pgha-rejoin.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-rejoin.service.j2') }}"
  - path: /etc/systemd/system/pgha-catch-up.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-catch-up.service.j2') }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the VIPs that pgha-agent has moved so far
  pgha.cluster._node:
    call: agent.control.deploy.read_vips
    with: {path: /etc/pgha/agent.json}
  register: __common_agent_previous
  when: __common_agent_moves_vips and 'pgha-agent.service' in host_running.split()

- name: Install pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
  vars:
    __failover_agent_with_helper: true
    failover_agent_stack: "{{ pgha_config.stack }}"
    failover_agent_cluster_name: "{{ pgha_config.cluster_name }}"
    failover_agent_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
    failover_agent_relay: "{{ __common_agent_relay }}"
    failover_agent_name: "{{ inventory_hostname }}"
    failover_agent_peer: "{{ __common_agent_peer }}"
    failover_agent_listen: "{{ __common_agent_addresses[inventory_hostname] }}"
    failover_agent_peers: "{{ __common_agent_addresses.get(__common_agent_peer, []) }}"
    failover_agent_nodes: "{{ __common_agent_nodes }}"
    failover_agent_priority: "{{ pgha_config.failover_priority }}"
    failover_agent_port: "{{ __common_agent_port }}"
    failover_agent_secret: "{{ pgha_secrets.agent_key }}"
    failover_agent_strict: "{{ pgha_config.replication_mode == 'strict' }}"
    failover_agent_fencing: "{{ __common_agent_peer in __common_agent_fenced }}"
    failover_agent_fence_devices: "{{ fencing_primitives | selectattr('server', 'eq', __common_agent_peer) }}"
    failover_agent_fence_delay_seconds: "{{ pgha_config.fence_delay }}"
    failover_agent_process_group: "{{ host_process_group | default('') }}"
    failover_agent_postgresql_port: "{{ postgresql_port }}"
    failover_agent_data_directory: "{{ postgresql_data_directory }}"
    failover_agent_bin_directory: "{{ postgresql_bin_directory }}"
    failover_agent_config_directory: "{{ postgresql_config_directory }}"
    failover_agent_socket_directory: "{{ __postgresql_socket_directory }}"
    failover_agent_pid_file: "{{ __postgresql_pid_file }}"
    failover_agent_unit: "{{ __common_agent_unit }}"
    failover_agent_ping_targets: "{{ pgha_config.ping_targets }}"
    failover_agent_client_address: "{{ __common_agent_public[inventory_hostname] }}"
    failover_agent_addresses: "{{ __common_agent_vips }}"
    failover_agent_conninfo: "{{ __common_agent_conninfo }}"
    failover_agent_slot: "{{ pgha_topology.slots[inventory_hostname] }}"
    failover_agent_peer_slot: "{{ pgha_topology.slots.get(__common_agent_peer, '') }}"
    failover_agent_hooks: "{{ pgha_config.hooks }}"
    failover_agent_etcd_members: "{{ pgha_config.etcd_layout.members | default({}) }}"
    failover_agent_etcd_port: "{{ pgha_config.etcd.port | default(2479) }}"
    failover_agent_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate | default('') }}"
    failover_agent_tls_ca_key: "{{ pgha_secrets.tls_ca_key | default('') }}"
    failover_agent_tls_renew: "{{ postgresql_tls_renew | default(false) }}"

# The restarted agent does not know them.
- name: Remove the VIPs that the inventory no longer has
  ansible.builtin.command:
    argv: [ip, address, flush, to, "{{ item }}"]
  changed_when: true
  loop: "{{ __common_agent_previous.vips | default([]) | difference(__common_agent_vip_addresses + pgha_topology.all_addresses) }}"

# In a pair, pgha-agent writes primary_conninfo only when it starts a standby.
- name: Apply the replication timeouts to the running standby
  pgha.cluster._node:
    call: postgres.provision.set_standby_timeouts
    with:
      instance: {data_directory: "{{ postgresql_data_directory }}", port: "{{ postgresql_port }}"}
      options: "{{ __common_agent_timeouts.conninfo }}"
  when: not __common_agent_elects and __common_agent_action == 'keep' and __common_agent_discovered.postgres.role | default('') == 'standby'

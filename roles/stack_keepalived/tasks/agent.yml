---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the failover agent
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
  vars: &agent
    failover_agent_stack: "{{ __stack_keepalived_input_stack }}"
    failover_agent_relay: "{{ stack_keepalived_relay }}"
    failover_agent_name: "{{ inventory_hostname }}"
    failover_agent_peer: "{{ __stack_keepalived_peer }}"
    failover_agent_listen: "{{ __stack_keepalived_addresses[inventory_hostname] }}"
    failover_agent_peers: "{{ __stack_keepalived_addresses[__stack_keepalived_peer] }}"
    failover_agent_port: "{{ stack_keepalived_agent_port }}"
    failover_agent_secret: "{{ pgha_secrets.agent_key }}"
    failover_agent_strict: "{{ __stack_keepalived_input_replication_mode == 'strict' }}"
    failover_agent_fencing: "{{ __stack_keepalived_peer in __stack_keepalived_fenced }}"
    failover_agent_fence_devices: "{{ fencing_primitives | selectattr('server', 'eq', __stack_keepalived_peer) }}"
    failover_agent_fence_delay_seconds: "{{ fencing_primitives | pgha.cluster.fence_delay }}"
    failover_agent_process_group: "{{ host_process_group | default('') }}"
    failover_agent_postgresql_port: "{{ postgresql_port }}"
    failover_agent_data_directory: "{{ postgresql_data_directory }}"
    failover_agent_bin_directory: "{{ postgresql_bin_directory }}"
    failover_agent_unit: "{{ __stack_keepalived_unit }}"
    failover_agent_ping_targets: "{{ __stack_keepalived_input_ping_targets }}"
    failover_agent_client_address: "{{ __stack_keepalived_public[inventory_hostname] }}"
    failover_agent_addresses: "{{ __stack_keepalived_virtual }}"
    failover_agent_conninfo: "{{ __stack_keepalived_conninfo }}"
    failover_agent_slot: "{{ __stack_keepalived_topology.slots[inventory_hostname] }}"
    failover_agent_peer_slot: "{{ __stack_keepalived_topology.slots[__stack_keepalived_peer] }}"
    failover_agent_hooks: "{{ __stack_keepalived_input_hooks }}"

- name: Give it its hand
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
    tasks_from: hand
  vars: *agent

# The agent writes primary_conninfo only when it starts a standby.
- name: Put the timeouts of a running standby's connection in effect
  pgha.cluster.pg_conninfo:
    data_directory: "{{ postgresql_data_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
    options: "{{ stack_keepalived_timeouts.conninfo }}"
  when: __stack_keepalived_action == 'keep' and stack_keepalived_discovered.postgres.role | default('') == 'standby'

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the witness.
- name: Install the relay to the primary
  ansible.builtin.include_role:
    name: pgha.cluster.vote_relay
  vars:
    vote_relay_name: "{{ pgha_config.cluster_name }}"
    vote_relay_listen: ["{{ pgha_topology.vote_address }}"]
    vote_relay_port: "{{ __stack_vote_relay_port }}"
    vote_relay_target: "{{ pgha_topology.virtual.write.address | default('') }}"
    vote_relay_nodes: "{{ [] if vote_relay_target else pgha_topology.nodes }}"
    vote_relay_node_targets: "{{ pgha_topology.hosts | items2dict(key_name='name', value_name='address') }}"
    # Read from a database node, because the port may be set only for that group.
    vote_relay_target_port: "{{ hostvars[pgha_topology.database | first].postgresql_port | default(5432) }}"
    vote_relay_sources: "{{ pgha_topology.database_addresses }}"
  when: not pgha_config.capabilities.election

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every host, including the witness.
- name: Collect the packages of all roles, unless this is a deployed node
  ansible.builtin.include_role:
    name: pgha.cluster.common
    tasks_from: collect_packages
  vars:
    __common_stack_roles: >-
      {{ ['postgresql', 'fencing', 'failover_agent'] + ([] if __common_agent_moves_vips else ['keepalived']) if inventory_hostname in pgha_topology.database
      else ['vote_relay'] if __common_agent_relay and inventory_hostname == pgha_topology.vote else [] }}
  when: pgha_data_plan.actions[inventory_hostname] | default('') != 'keep'

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __common_agent_ports if pgha_config.firewall else [] }}"
    host_further_firewall: "{{ pgha_config.service_ports }}"
    host_moving_addresses: "{{ __common_agent_vip_addresses if inventory_hostname in pgha_topology.database else [] }}"

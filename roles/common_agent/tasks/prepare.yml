---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every host, including the witness.
- name: Collect the packages of a new node
  ansible.builtin.include_tasks: collect_packages.yml
  when: pgha_data_plan.actions[inventory_hostname] | default('keep') != 'keep'

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __common_agent_ports if pgha_config.firewall else [] }}"
    host_packages: "{{ __common_agent_packages | default([]) }}"
    host_moving_addresses: "{{ __common_agent_vip_addresses if inventory_hostname in pgha_topology.database else [] }}"

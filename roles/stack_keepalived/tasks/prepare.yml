---
# SPDX-License-Identifier: GPL-3.0-or-later
# What every server of the cluster gets, a vote host too.
- name: Know the packages of a server that is new
  ansible.builtin.include_tasks: packages.yml
  when: pgha_data_plan.actions[inventory_hostname] | default('keep') != 'keep'

- name: Prepare the server
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ __stack_keepalived_input_cluster_name }}"
    host_servers: "{{ __stack_keepalived_topology.hosts }}"
    host_firewall: "{{ __stack_keepalived_ports if __stack_keepalived_input_firewall else [] }}"
    host_packages: "{{ __stack_keepalived_packages | default([]) }}"
    host_moving_addresses: "{{ __stack_keepalived_moving if inventory_hostname in __stack_keepalived_topology.database else [] }}"

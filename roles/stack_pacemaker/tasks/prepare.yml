---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every host, including the witness.
- name: Collect the packages of a new node
  ansible.builtin.include_tasks: collect_packages.yml
  when: pgha_data_plan.actions[inventory_hostname] | default('keep') != 'keep'

- name: Load the package list of the witness
  ansible.builtin.include_role:
    name: pgha.cluster.vote_host
    tasks_from: preflight
  when: inventory_hostname == pgha_topology.vote

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __stack_pacemaker_ports if pgha_config.firewall else [] }}"
    host_packages: "{{ __stack_pacemaker_packages | default(__vote_host_packages | default([])) }}"
    host_moving_addresses: "{{ __stack_pacemaker_virtual if inventory_hostname in pgha_topology.database else [] }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes a Prometheus scrape configuration for this cluster, the alert rules and a Grafana dashboard to a directory on the
# controller. It connects to no host.
#
#   ansible-playbook -i <inventory> playbooks/monitoring_config.yml [-e pgha_output_directory=monitoring]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Write the monitoring configuration
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Write the files
      ansible.builtin.include_role:
        name: pgha.cluster.monitoring
        tasks_from: server_files
      vars:
        monitoring_directory: "{{ pgha_config.output_path }}"
        monitoring_cluster: "{{ pgha_config.cluster_name }}"
        monitoring_nodes: "{{ pgha_topology.hosts | selectattr('name', 'in', pgha_topology.database) }}"
        monitoring_health_port: "{{ pgha_config.health_port }}"
        monitoring_exporters: "{{ pgha_config.monitoring }}"
        monitoring_postgresql: "{{ not pgha_config.service }}"
        monitoring_pacemaker: "{{ pgha_config.capabilities.manager == 'pacemaker' }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# What one database server says for the status, the fence devices of the others included. Reads only.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Know the fence devices
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: devices
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"

- name: Look at PostgreSQL, the cluster and the fence devices of the other servers
  pgha.cluster.server_info:
    name: "{{ inventory_hostname }}"
    manager: pacemaker
    postgres: "{{ __postgresql_place }}"
    fence_devices: "{{ fencing_primitives }}"
    drift:
      stack: pacemaker
      mode: "{{ __stack_pacemaker_input_replication_mode }}"
      record: "/var/lib/pgha-deploy-{{ __stack_pacemaker_input_cluster_name }}.json"
      config_directory: "{{ postgresql_config_directory }}"
  register: stack_pacemaker_observed

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every host, including the witness.
- name: Check the disk
  ansible.builtin.include_tasks: check_disk.yml
  when: inventory_hostname in pgha_topology.database

# Before any package can take the UID.
- name: Create the postgres user
  ansible.builtin.include_tasks: postgres_user.yml
  when:
    - inventory_hostname in pgha_topology.database
    - not (__stack_drbd_unit | bool)
    - "'postgres' not in stack_drbd_discovered.disk.owner.users"

# Not with pgha_service: the UID of its user depends on the order of installation, and must match that on a node of an earlier release.
- name: Collect the packages of all roles, unless this is a deployed node
  ansible.builtin.include_role:
    name: pgha.cluster.common
    tasks_from: collect_packages
  vars:
    __common_stack_roles: >-
      {{ ['corosync', 'pacemaker', 'fencing', 'postgresql'] + ([] if __stack_drbd_shared | bool else ['drbd'])
      if inventory_hostname in pgha_topology.database else ['vote_host'] if inventory_hostname == pgha_topology.vote else [] }}
  when: pgha_data_plan.actions[inventory_hostname] | default('') != 'keep' and not (__stack_drbd_unit | bool)

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __stack_drbd_firewall if pgha_config.firewall else [] }}"
    host_further_firewall: "{{ pgha_config.service_ports }}"
    host_moving_addresses: "{{ [pgha_topology.virtual.write.address] if inventory_hostname in pgha_topology.database else [] }}"

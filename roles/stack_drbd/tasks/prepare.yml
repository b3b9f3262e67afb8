---
# SPDX-License-Identifier: GPL-3.0-or-later
# What every server of the cluster gets, the vote host too.
- name: Look at the disk
  ansible.builtin.include_tasks: disk.yml
  when: inventory_hostname in __stack_drbd_topology.database

# Before any package has taken the number.
- name: Make the user of PostgreSQL
  ansible.builtin.include_tasks: owner.yml
  when:
    - inventory_hostname in __stack_drbd_topology.database
    - not (__stack_drbd_unit | bool)
    - "'postgres' not in stack_drbd_discovered.disk.owner.users"

- name: Prepare the server
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ __stack_drbd_input_cluster_name }}"
    host_servers: "{{ __stack_drbd_topology.hosts }}"
    host_firewall: "{{ __stack_drbd_closed if __stack_drbd_input_firewall else [] }}"
    host_moving_addresses: "{{ [__stack_drbd_topology.virtual.write.address] if inventory_hostname in __stack_drbd_topology.database else [] }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the node that is removed. Its data is kept.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Stop pgha-agent and PostgreSQL for good
  pgha.cluster._node:
    call: node.removal_calls.withdraw
    with:
      cluster: "{{ pgha_config.cluster_name }}"
      instance: "{{ __postgresql_instance }}"
      vips: "{{ pgha_config.virtual_addresses.values() | list }}"

# The deploy that follows takes it off the others' member list.
- name: Remove its member of etcd
  ansible.builtin.include_role:
    name: pgha.cluster.etcd
    tasks_from: remove
  vars:
    etcd_name: "{{ pgha_config.cluster_name }}"
  when: inventory_hostname != pgha_topology.vote

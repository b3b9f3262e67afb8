---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every host, including the witness.
- name: Refuse etcd with the Patroni of Debian 12
  ansible.builtin.assert:
    that: not pgha_config.etcd or __common_release.patroni_with_etcd
    fail_msg: Patroni 3.0 of Debian 12 does not recover from a frozen member of etcd. Use Debian 13, or remove pgha_etcd. Nothing was changed.
    quiet: true
  when: inventory_hostname in pgha_topology.database

# The members would not share one leader lease during the change.
- name: Refuse to change between ZooKeeper and etcd
  ansible.builtin.assert:
    that: stack_patroni_discovered.crm['zookeeper' if pgha_config.etcd else 'etcd'] | default({}) | length == 0
    fail_msg: A running Patroni cluster cannot change between ZooKeeper and etcd. Restore the former pgha_etcd. Nothing was changed.
    quiet: true

- name: Refuse to change the ZooKeeper ensemble
  ansible.builtin.assert:
    that: __stack_patroni_ensemble in [[], __stack_patroni_layout.zookeeper | sort]
    fail_msg: >-
      ZooKeeper runs on {{ __stack_patroni_ensemble | join(', ') }}, and the inventory now selects
      {{ __stack_patroni_layout.zookeeper | join(', ') }}. List the former in pgha_patroni.zookeeper. Nothing was changed.
    quiet: true
  vars:
    __stack_patroni_ensemble: "{{ stack_patroni_discovered.crm.zookeeper | default({}) | sort }}"

- name: Collect the packages of all roles, unless this is a deployed node
  ansible.builtin.include_role:
    name: pgha.cluster.common
    tasks_from: collect_packages
  vars:
    __common_stack_roles: >-
      {{ (['postgresql', 'patroni'] if inventory_hostname in pgha_topology.database else [])
      + (['zookeeper'] if inventory_hostname in __stack_patroni_zookeeper else []) }}
  when: pgha_data_plan.actions[inventory_hostname] | default('') != 'keep'

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __stack_patroni_ports + pgha_config.etcd_layout.firewall | default([]) if pgha_config.firewall else [] }}"
    host_further_firewall: "{{ pgha_config.service_ports }}"

# Here, so that the witness and the nodes form the ensemble together.
- name: Set up ZooKeeper
  ansible.builtin.include_role:
    name: pgha.cluster.zookeeper
  vars:
    zookeeper_servers: "{{ __stack_patroni_layout.zookeeper }}"
    zookeeper_port: "{{ __stack_patroni_layout.zookeeper_port }}"
    zookeeper_ensemble_ports: "{{ __stack_patroni_layout.ensemble_ports }}"
    zookeeper_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
    zookeeper_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
    zookeeper_tls_renew: "{{ postgresql_tls_renew | default(false) }}"
  when: inventory_hostname in __stack_patroni_zookeeper

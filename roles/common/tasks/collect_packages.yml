---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets `__common_host_packages`: the packages of `__common_stack_roles`, which the stack runs on this host, and of the features that every
# stack has. The role host installs them in one transaction.
- name: Load the package lists
  ansible.builtin.import_tasks: platform_vars.yml
  vars:
    __common_roles: "{{ __common_early_roles }}"

- name: Check that the packages of the fence agents are known
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: preflight
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
  when: "'fencing' in __common_stack_roles"

- name: Prevent the PostgreSQL packages from creating a cluster
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: disable_default_cluster
    public: true
  when: "'postgresql' in __common_stack_roles"

- name: Prevent the etcd package from running a server
  ansible.builtin.include_role:
    name: pgha.cluster.etcd
    tasks_from: mask
  when: __common_features.etcd

- name: Store the package list
  ansible.builtin.set_fact:
    __common_host_packages: "{{ __common_early_roles | map('extract', __common_packages_of) | flatten | unique }}"
    # We run these programs under units of our own, whose ports they would take at the next boot.
    __common_packaged_units: {haproxy: haproxy.service, pgbouncer: pgbouncer.service, pgpool2: pgpool2.service}
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
    monitoring_pacemaker: "{{ pgha_config.capabilities.manager == 'pacemaker' }}"
    monitoring_postgresql: "{{ not pgha_config.service }}"
    patroni_etcd: "{{ pgha_config.etcd }}"

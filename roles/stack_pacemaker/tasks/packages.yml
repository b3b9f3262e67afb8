---
# SPDX-License-Identifier: GPL-3.0-or-later
# One database server that holds nothing of the cluster yet: the packages that its roles are about to ask for. But for the fence agents, which
# come in the 20 seconds that a new cluster takes to agree on who leads.
- name: Know the packages of corosync
  ansible.builtin.include_role:
    name: pgha.cluster.corosync
    tasks_from: platform

- name: Know the packages of pacemaker
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
    tasks_from: preflight

- name: Refuse a fence agent that could not be installed then
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: preflight
  vars:
    fencing_devices: "{{ __stack_pacemaker_topology.fence_devices }}"

- name: Keep PostgreSQL's from making a cluster
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: no_cluster
    public: true

- name: Keep them
  ansible.builtin.set_fact:
    __stack_pacemaker_packages: >-
      {{ __corosync_packages + (__corosync_qdevice_packages if __stack_pacemaker_topology.vote else []) + __pacemaker_packages
      + __postgresql_early_packages }}

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Collects the packages that a new database node needs, so that the host role installs them in one run. The fence agents are installed
# later, during the 20 seconds that a new cluster takes to elect a DC.
- name: Load the package list of Corosync
  ansible.builtin.import_role:
    name: pgha.cluster.corosync
    tasks_from: platform
    public: false

- name: Load the package list of Pacemaker
  ansible.builtin.import_role:
    name: pgha.cluster.pacemaker
    tasks_from: preflight
    public: false

- name: Check that the packages of the fence agents are known
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: preflight
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"

- name: Prevent the PostgreSQL packages from creating a cluster
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: disable_default_cluster
    public: true

- name: Store the package list
  ansible.builtin.set_fact:
    __stack_pacemaker_packages: >-
      {{ __corosync_packages + (__corosync_qdevice_packages if pgha_topology.vote else []) + __pacemaker_packages
      + __postgresql_early_packages }}

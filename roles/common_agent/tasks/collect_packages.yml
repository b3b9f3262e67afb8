---
# SPDX-License-Identifier: GPL-3.0-or-later
# Collects the packages that a new database node needs, so that the host role installs them in one run.
- name: Load the package list of pgha-agent
  ansible.builtin.import_role:
    name: pgha.cluster.failover_agent
    tasks_from: platform
    public: false

- name: Load the package list of keepalived
  ansible.builtin.include_role:
    name: pgha.cluster.keepalived
    tasks_from: platform
  when: not __common_agent_relay

- name: Load the package list of the fence agents
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: preflight
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

- name: Prevent the PostgreSQL packages from creating a cluster
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: disable_default_cluster
    public: true

- name: Store the package list
  ansible.builtin.set_fact:
    __common_agent_packages: >-
      {{ __postgresql_early_packages + __failover_agent_packages + __keepalived_packages | default([]) + __fencing_wanted }}
  vars:
    failover_agent_stack: "{{ pgha_config.stack }}"
    fencing_devices: "{{ pgha_topology.fence_devices }}"

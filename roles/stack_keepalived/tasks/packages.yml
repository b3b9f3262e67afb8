---
# SPDX-License-Identifier: GPL-3.0-or-later
# One database server that holds nothing of the cluster yet: the packages that its roles are about to ask for.
- name: Know the packages of the agent
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
    tasks_from: platform

- name: Know the packages of keepalived
  ansible.builtin.include_role:
    name: pgha.cluster.keepalived
    tasks_from: platform
  when: not stack_keepalived_relay

- name: Know the packages of the fence agents
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: preflight
    public: true
  vars:
    fencing_devices: "{{ __stack_keepalived_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

- name: Keep PostgreSQL's from making a cluster
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: no_cluster
    public: true

- name: Keep them
  ansible.builtin.set_fact:
    __stack_keepalived_packages: >-
      {{ __postgresql_early_packages + __failover_agent_packages + __keepalived_packages | default([]) + __fencing_wanted }}
  vars:
    failover_agent_stack: "{{ __stack_keepalived_input_stack }}"
    fencing_devices: "{{ __stack_keepalived_topology.fence_devices }}"

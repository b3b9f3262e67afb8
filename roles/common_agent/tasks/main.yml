---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. Only pgha-agent may start PostgreSQL, and it does not until `start` has begun the first term.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true
  vars:
    postgresql_settings: "{{ __common_agent_settings }}"
    postgresql_socket_users: "{{ failover_agent_socket_users }}"

- name: Prevent systemd from restarting PostgreSQL
  ansible.builtin.import_tasks: systemd_drop_in.yml

- name: Set up fencing
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

# In a pair, pgha-observer resets primary_conninfo to the value in agent.json. For an election that names no host, so commits would
# wait. An agent that is stopped reports no members, and may be one of a pair.
- name: Prepare pgha-observer for the election
  ansible.builtin.include_role:
    name: pgha.cluster.common_node
  when: __common_agent_elects and __common_agent_action == 'keep' and __common_agent_report.members | default([]) | length in [0, 2]

- name: Install pgha-agent
  ansible.builtin.import_tasks: install_agent.yml

- name: Remove the credentials of unused fence devices
  ansible.builtin.import_role:
    name: pgha.cluster.fencing
    tasks_from: remove_credentials
    public: false

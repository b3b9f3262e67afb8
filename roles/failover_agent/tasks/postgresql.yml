---
# SPDX-License-Identifier: GPL-3.0-or-later
# Returns the settings that pgha-agent needs, for the role that configures PostgreSQL.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

- name: Set the PostgreSQL settings that pgha-agent needs
  ansible.builtin.set_fact:
    failover_agent_postgresql_settings: "{{ __failover_agent_postgresql_settings }}"
    failover_agent_socket_users: "{{ __failover_agent_socket_users }}"

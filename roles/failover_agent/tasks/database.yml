---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary; replication carries the result to the standby.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

# It has no password: only the agent's own user can log in, over the Unix socket.
- name: Create the database role of pgha-agent
  community.postgresql.postgresql_user:
    name: "{{ __failover_agent_role }}"
    role_attr_flags: LOGIN,REPLICATION,NOSUPERUSER,NOCREATEDB,NOCREATEROLE
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"

- name: Grant it pg_monitor and pg_checkpoint
  community.postgresql.postgresql_membership:
    groups: [pg_monitor, pg_checkpoint]
    target_roles: ["{{ __failover_agent_role }}"]
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"

- name: Grant it pg_promote and pg_reload_conf
  community.postgresql.postgresql_privs:
    type: function
    objs: "pg_promote(boolean:integer),pg_reload_conf()"
    schema: pg_catalog
    privs: EXECUTE
    roles: "{{ __failover_agent_role }}"
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"

- name: Grant it ALTER SYSTEM on synchronous_standby_names
  community.postgresql.postgresql_privs:
    type: parameter
    objs: synchronous_standby_names
    privs: ALTER_SYSTEM
    roles: "{{ __failover_agent_role }}"
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"

- name: Set up the write probe
  ansible.builtin.import_tasks: write_probe.yml

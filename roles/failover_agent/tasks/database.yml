---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the primary, while it takes writes; the standby gets it with everything else.
- name: Load the agent's rights
  ansible.builtin.include_vars: rights.yml

# Without a password: it comes over the socket, as the agent's own user, or not at all.
- name: Make the agent's role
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

- name: Let it read statistics and ask for checkpoints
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

- name: Let it promote, and reload the settings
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

- name: Let it decide for whom commits wait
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

- name: Make the agent's database
  ansible.builtin.include_tasks: heartbeat.yml

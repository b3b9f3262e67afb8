---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary; replication carries the result to the standby.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

- name: Create the database role of pgha-agent, and the database of its write probe
  pgha.cluster._pg_objects:
    socket_directory: "{{ failover_agent_socket_directory }}"
    port: "{{ failover_agent_postgresql_port }}"
    roles:
      # It has no password: only the agent's own user can log in, over the Unix socket.
      - {name: "{{ __failover_agent_role }}", attributes: [LOGIN, REPLICATION, NOSUPERUSER, NOCREATEDB, NOCREATEROLE]}
    steps:
      - name: the privileges of pgha-agent
        sql: >-
          GRANT pg_monitor, pg_checkpoint TO {{ __failover_agent_role }};
          GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer), pg_reload_conf() TO {{ __failover_agent_role }};
          GRANT ALTER SYSTEM ON PARAMETER synchronous_standby_names TO {{ __failover_agent_role }}
        unless: >-
          SELECT pg_has_role(%(role)s, 'pg_monitor', 'MEMBER') AND pg_has_role(%(role)s, 'pg_checkpoint', 'MEMBER')
          AND has_function_privilege(%(role)s, 'pg_promote(boolean, integer)', 'EXECUTE')
          AND has_function_privilege(%(role)s, 'pg_reload_conf()', 'EXECUTE')
          AND has_parameter_privilege(%(role)s, 'synchronous_standby_names', 'ALTER SYSTEM')
        parameters: {role: "{{ __failover_agent_role }}"}
      - name: the database of pgha-agent
        sql: CREATE DATABASE {{ __failover_agent_database }} ENCODING 'UTF8'
        unless: SELECT EXISTS (SELECT FROM pg_database WHERE datname = '{{ __failover_agent_database }}')
      - name: the schema of the write probe
        databases: ["{{ __failover_agent_database }}"]
        sql: "{{ __failover_agent_sql }}\nCOMMENT ON SCHEMA pgha IS '{{ __failover_agent_sql | hash('sha256') }}';"
        unless: SELECT obj_description(to_regnamespace('pgha'), 'pg_namespace') = '{{ __failover_agent_sql | hash('sha256') }}'
  become: true
  become_user: postgres
  vars:
    __failover_agent_sql: "{{ lookup('ansible.builtin.file', 'pgha.sql') }}"

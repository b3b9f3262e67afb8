---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary; replication carries the result to the standby.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

- name: Create the database role of pgha-agent, and the database of its write probe
  pgha.cluster._node:
    call: postgres.contents.objects.create
    with:
      instance:
        socket_directory: "{{ failover_agent_socket_directory }}"
        port: "{{ failover_agent_postgresql_port }}"
      roles:
        # It has no password: only the agent's own user can log in, over the Unix socket.
        - {name: "{{ __failover_agent_role }}", job: agent, attributes: [LOGIN, REPLICATION, NOSUPERUSER, NOCREATEDB, NOCREATEROLE]}
      steps:
        - name: the database of pgha-agent
          sql: CREATE DATABASE {{ __failover_agent_database }} ENCODING 'UTF8'
          unless: SELECT EXISTS (SELECT FROM pg_database WHERE datname = '{{ __failover_agent_database }}')
        - name: the access to that database
          sql: >-
            ALTER DATABASE {{ __failover_agent_database }} ALLOW_CONNECTIONS true CONNECTION LIMIT -1;
            GRANT CONNECT ON DATABASE {{ __failover_agent_database }} TO {{ __failover_agent_role }}
          unless: >-
            SELECT datallowconn AND datconnlimit < 0 AND has_database_privilege('{{ __failover_agent_role }}', oid, 'CONNECT')
            FROM pg_database WHERE datname = '{{ __failover_agent_database }}'
        - name: the schema of the write probe
          databases: ["{{ __failover_agent_database }}"]
          sql: "{{ __failover_agent_sql }}\nCOMMENT ON SCHEMA pgha IS '{{ __failover_agent_sql | hash('sha256') }}';"
          unless: >-
            SELECT obj_description(to_regnamespace('pgha'), 'pg_namespace') = '{{ __failover_agent_sql | hash('sha256') }}'
            AND has_schema_privilege('{{ __failover_agent_role }}', to_regnamespace('pgha'), 'USAGE')
            AND has_function_privilege('{{ __failover_agent_role }}', to_regprocedure('pgha.beat(text)'), 'EXECUTE')
  become: true
  vars:
    __failover_agent_sql: "{{ lookup('ansible.builtin.file', 'pgha.sql') }}"

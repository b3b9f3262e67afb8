---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the database of pgha-agent
  community.postgresql.postgresql_db:
    name: "{{ __failover_agent_database }}"
    encoding: UTF8
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    maintenance_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"
  register: __failover_agent_database_made

- name: Read the checksum of its schema
  community.postgresql.postgresql_query:
    query: SELECT obj_description(to_regnamespace('pgha'), 'pg_namespace') AS made_by
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: "{{ __failover_agent_database }}"
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"
  register: __failover_agent_tables
  when: not (ansible_check_mode and __failover_agent_database_made is changed)

# One transaction, which also stores the checksum of the script.
- name: Create or update its schema
  community.postgresql.postgresql_query:
    query: "{{ __failover_agent_sql }}\nCOMMENT ON SCHEMA pgha IS '{{ __failover_agent_sql | hash('sha256') }}';"
    login_unix_socket: "{{ failover_agent_socket_directory }}"
    login_port: "{{ failover_agent_postgresql_port }}"
    login_db: "{{ __failover_agent_database }}"
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"
  vars:
    __failover_agent_sql: "{{ lookup('ansible.builtin.file', 'pgha.sql') }}"
  when: __failover_agent_tables is skipped or __failover_agent_tables.query_result[0].made_by != __failover_agent_sql | hash('sha256')

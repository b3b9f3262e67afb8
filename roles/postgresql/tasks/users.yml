---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary.
- name: Create the cluster's roles
  community.postgresql.postgresql_user:
    name: "{{ item.name }}"
    password: "{{ item.password }}"
    role_attr_flags: "{{ item.flags }}"
    login_unix_socket: /var/run/postgresql
    login_port: "{{ postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    # The statement contains the password and must not be logged. An error is still logged, without its statement.
    PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options(password=true) }}"
  loop:
    - {name: "{{ postgresql_replication_user }}", password: "{{ postgresql_replication_password }}", flags: "LOGIN,REPLICATION"}
    - {name: "{{ postgresql_rewind_user }}", password: "{{ postgresql_rewind_password }}", flags: LOGIN}
    - {name: "{{ postgresql_monitor_user }}", password: "{{ postgresql_monitor_password }}", flags: LOGIN}
  loop_control:
    label: "{{ item.name }}"
  no_log: true

# One query for all privileges keeps a run without changes fast.
- name: Check the privileges of the roles
  community.postgresql.postgresql_query:
    query: >-
      SELECT pg_has_role(to_regrole(quote_ident(%(monitor)s)), 'pg_monitor', 'MEMBER')
      AND pg_has_role(to_regrole(quote_ident(%(rewind)s)), 'pg_checkpoint', 'MEMBER')
      AND bool_and(has_function_privilege(to_regrole(quote_ident(%(rewind)s)), wanted, 'EXECUTE')) AS all
      FROM string_to_table(%(functions)s, ' ') AS wanted
    named_args:
      monitor: "{{ postgresql_monitor_user }}"
      rewind: "{{ postgresql_rewind_user }}"
      functions: "{{ __postgresql_rewind_functions | join(' ') }}"
    login_unix_socket: /var/run/postgresql
    login_port: "{{ postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options }}"
  register: __postgresql_rights

# A newly promoted server reports its old timeline to pg_rewind until its first checkpoint, hence pg_checkpoint. The functions let
# pg_rewind run without a superuser (PostgreSQL documentation, pg_rewind, Notes).
- name: Grant the monitoring and rewind privileges
  community.postgresql.postgresql_query:
    query: >-
      GRANT pg_monitor TO {{ postgresql_monitor_user }}; GRANT pg_checkpoint TO {{ postgresql_rewind_user }};
      GRANT EXECUTE ON FUNCTION {{ __postgresql_rewind_functions | join(', ') }} TO {{ postgresql_rewind_user }}
    login_unix_socket: /var/run/postgresql
    login_port: "{{ postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options }}"
  when: not __postgresql_rights.query_result[0].all

---
# SPDX-License-Identifier: GPL-3.0-or-later
# On a primary that takes writes.
- name: Make the roles of the cluster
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
    # The password is a part of the statement, which must not be logged. An error is still logged, without its statement.
    PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options(password=true) }}"
  loop:
    - {name: "{{ postgresql_replication_user }}", password: "{{ postgresql_replication_password }}", flags: "LOGIN,REPLICATION"}
    - {name: "{{ postgresql_rewind_user }}", password: "{{ postgresql_rewind_password }}", flags: LOGIN}
    - {name: "{{ postgresql_monitor_user }}", password: "{{ postgresql_monitor_password }}", flags: LOGIN}
  loop_control:
    label: "{{ item.name }}"
  no_log: true

# One question, so that a run with nothing to change need not ask for each right.
- name: See what they may do already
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

# A server that was promoted a moment ago tells pg_rewind of its old timeline until its first checkpoint. The functions are what pg_rewind needs
# on the server that it reads from, and no superuser: PostgreSQL's documentation of pg_rewind, Notes.
- name: Let the monitoring role read statistics, and the rewind role ask for a checkpoint and read what pg_rewind copies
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

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, on the primary. PgBouncer before 1.20 runs auth_query in the database that the client asks for.
- name: Set up auth_query
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ pgbouncer_postgresql_version | pgha.cluster.session_options(password=true) }}"
    PGHOST: /var/run/postgresql
  vars:
    __pgbouncer_source: "{{ lookup('ansible.builtin.template', 'verifier.sql.j2') }}"
  block:
    - name: Create PgBouncer's role
      community.postgresql.postgresql_user:
        name: "{{ pgbouncer_user }}"
        password: "{{ pgbouncer_password }}"
        role_attr_flags: LOGIN
        login_db: postgres
        login_port: "{{ pgbouncer_postgresql_port }}"
      register: __pgbouncer_role

    # A restore of a dump may have changed the owner or the privileges.
    - name: Look for the function that returns a verifier
      community.postgresql.postgresql_query:
        query: >-
          SELECT FROM pg_proc WHERE oid = to_regprocedure('pgha_proxy.verifier(text)') AND prosrc = %(source)s
          AND proowner = 'postgres'::regrole AND NOT has_function_privilege('public', oid, 'EXECUTE')
          AND has_function_privilege(%(user)s, oid, 'EXECUTE')
        named_args: {source: "{{ __pgbouncer_source }}", user: "{{ pgbouncer_user }}"}
        login_db: "{{ item }}"
        login_port: "{{ pgbouncer_postgresql_port }}"
      loop: "{{ pgbouncer_databases }}"
      register: __pgbouncer_functions
      # In check mode the role or a database may not exist.
      when: not ansible_check_mode

    - name: Create it
      community.postgresql.postgresql_query:
        query: >-
          CREATE SCHEMA IF NOT EXISTS pgha_proxy; ALTER SCHEMA pgha_proxy OWNER TO postgres;
          DROP FUNCTION IF EXISTS pgha_proxy.verifier(text);
          CREATE FUNCTION pgha_proxy.verifier(text) RETURNS TABLE (usename text, passwd text)
          LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %(source)s;
          REVOKE ALL ON FUNCTION pgha_proxy.verifier(text) FROM PUBLIC;
          GRANT USAGE ON SCHEMA pgha_proxy TO {{ pgbouncer_user }};
          GRANT EXECUTE ON FUNCTION pgha_proxy.verifier(text) TO {{ pgbouncer_user }}
        named_args: {source: "{{ __pgbouncer_source }}"}
        login_db: "{{ item }}"
        login_port: "{{ pgbouncer_postgresql_port }}"
      loop: "{{ __pgbouncer_functions.results | reject('skipped') | rejectattr('rowcount') | map(attribute='item') }}"
      changed_when: true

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

    - name: Look for the function that returns a verifier
      community.postgresql.postgresql_query:
        query: "{{ __pgbouncer_look }}"
        named_args: {source: "{{ __pgbouncer_source }}", user: "{{ pgbouncer_user }}"}
        login_db: "{{ item }}"
        login_port: "{{ pgbouncer_postgresql_port }}"
      loop: "{{ pgbouncer_databases }}"
      register: __pgbouncer_functions
      # In check mode the role or a database may not exist.
      when: not ansible_check_mode

    - name: Create it
      community.postgresql.postgresql_query:
        query: "{{ __pgbouncer_create }}"
        named_args: {source: "{{ __pgbouncer_source }}"}
        login_db: "{{ item }}"
        login_port: "{{ pgbouncer_postgresql_port }}"
      loop: "{{ __pgbouncer_functions.results | reject('skipped') | rejectattr('query_result.0.current') | map(attribute='item') }}"
      changed_when: true

- name: Record the databases that have the schema of 0.2.0
  ansible.builtin.set_fact:
    __pgbouncer_former: "{{ __pgbouncer_functions.results | reject('skipped') | selectattr('query_result.0.former') | map(attribute='item') }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the primary, after `database`, and once no PgBouncer uses the function of 0.2.0. The schema stays if it holds anything else.
- name: Drop the schema pgha_proxy
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ pgbouncer_postgresql_version | pgha.cluster.session_options }}"
    PGHOST: /var/run/postgresql
  community.postgresql.postgresql_query:
    query: >-
      DROP FUNCTION pgha_proxy.verifier(text);
      DO 'BEGIN DROP SCHEMA pgha_proxy; EXCEPTION WHEN dependent_objects_still_exist THEN NULL; END'
    login_db: "{{ item }}"
    login_port: "{{ pgbouncer_postgresql_port }}"
  loop: "{{ __pgbouncer_former }}"
  changed_when: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the primary, after `database`, and once no PgBouncer uses the function of 0.2.0. The schema stays if it holds anything else.
- name: Drop the schema pgha_proxy
  pgha.cluster._node:
    call: postgres.contents.objects.create
    with:
      instance:
        port: "{{ pgbouncer_postgresql_port }}"
      steps:
        - name: the removal of pgha_proxy
          databases: "{{ __pgbouncer_former }}"
          sql: >-
            DROP FUNCTION pgha_proxy.verifier(text);
            DO 'BEGIN DROP SCHEMA pgha_proxy; EXCEPTION WHEN dependent_objects_still_exist THEN NULL; END'
          unless: SELECT to_regprocedure('pgha_proxy.verifier(text)') IS NULL
  become: true
  when: __pgbouncer_former | length > 0

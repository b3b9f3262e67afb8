---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary.
- name: Create the cluster's roles
  pgha.cluster._pg_objects:
    port: "{{ postgresql_port }}"
    roles:
      - {name: "{{ postgresql_replication_user }}", password: "{{ postgresql_replication_password }}", attributes: [LOGIN, REPLICATION]}
      - {name: "{{ postgresql_rewind_user }}", password: "{{ postgresql_rewind_password }}"}
      - {name: "{{ postgresql_monitor_user }}", password: "{{ postgresql_monitor_password }}"}
    steps:
      # A newly promoted server reports its old timeline to pg_rewind until its first checkpoint, hence pg_checkpoint. The functions let
      # pg_rewind run without a superuser (PostgreSQL documentation, pg_rewind, Notes).
      - name: the monitoring and rewind privileges
        sql: >-
          GRANT pg_monitor TO {{ postgresql_monitor_user }}; GRANT pg_checkpoint TO {{ postgresql_rewind_user }};
          GRANT EXECUTE ON FUNCTION {{ __postgresql_rewind_functions | join(', ') }} TO {{ postgresql_rewind_user }}
        unless: >-
          SELECT pg_has_role(to_regrole(quote_ident(%(monitor)s)), 'pg_monitor', 'MEMBER')
          AND pg_has_role(to_regrole(quote_ident(%(rewind)s)), 'pg_checkpoint', 'MEMBER')
          AND bool_and(has_function_privilege(to_regrole(quote_ident(%(rewind)s)), wanted, 'EXECUTE'))
          FROM string_to_table(%(functions)s, ' ') AS wanted
        parameters:
          monitor: "{{ postgresql_monitor_user }}"
          rewind: "{{ postgresql_rewind_user }}"
          functions: "{{ __postgresql_rewind_functions | join(' ') }}"
  become: true
  become_user: postgres

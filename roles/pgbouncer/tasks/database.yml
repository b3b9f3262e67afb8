---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, on the primary. PgBouncer before 1.20 runs auth_query in the database that the client asks for.
- name: Create PgBouncer's role, and the function that returns a verifier
  pgha.cluster._node:
    call: postgres.contents.objects.create
    with:
      instance:
        port: "{{ pgbouncer_postgresql_port }}"
      roles:
        - {name: "{{ pgbouncer_user }}", password: "{{ pgbouncer_password }}"}
      steps:
        - name: "{{ __pgbouncer_function }}"
          databases: "{{ pgbouncer_databases }}"
          sql: "{{ __pgbouncer_create }}"
          unless: "{{ __pgbouncer_look }}"
          parameters: {source: "{{ lookup('ansible.builtin.template', 'verifier.sql.j2') }}", user: "{{ pgbouncer_user }}"}
  become: true
  register:
    # The databases that have the schema of 0.2.0.
    __pgbouncer_former: >-
      [] if ansible_check_mode else _task.result.found | default([]) | selectattr('row.1') | map(attribute='database')

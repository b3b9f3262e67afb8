---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, on the primary. PgBouncer before 1.20 runs auth_query in the database that the client asks for.
- name: Create PgBouncer's role, the function that returns a verifier, and the roles of the probe
  pgha.cluster._node:
    call: proxy.logins.set_up
    with:
      instance:
        port: "{{ pgbouncer_postgresql_port }}"
      databases: "{{ pgbouncer_databases }}"
      password: "{{ pgbouncer_probe_password }}"
      pooler: {user: "{{ pgbouncer_user }}", password: "{{ pgbouncer_password }}", hidden: "{{ pgbouncer_hidden_roles }}"}
  become: true
  register:
    # The databases that have the schema of 0.2.0.
    __pgbouncer_former: _task.result.former | default([])

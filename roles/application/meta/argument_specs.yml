---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Create an application's roles and databases
    version_added: 0.2.0
    description:
      - Runs on the primary. Drops only what is declared absent.
    options:
      application_databases:
        type: raw
        default: []
        description: As C(pgha_databases).
      # Not no_log, which would mask the users' names in all later output.
      application_users:
        type: raw
        default: []
        description: As C(pgha_users).
      application_port:
        type: int
        default: 5432
        description: The port of PostgreSQL.

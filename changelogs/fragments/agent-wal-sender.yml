---
bugfixes:
  - pgha-agent - no longer keeps a replication connection, visible in ``pg_stat_replication`` with the state ``startup``, when it happened to
    connect just as PostgreSQL finished starting.

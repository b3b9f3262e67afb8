---
major_changes:
  - "``pgha_standby_of`` with ``method: logical`` moves a database to another PostgreSQL or Debian release. ``promote_cluster.yml`` compares
    all tables, switches, and leads back; ``end_move.yml`` ends or abandons the move."
minor_changes:
  - "``upgrade.yml`` pauses PgBouncer, so that its clients in transaction mode wait and get no error."
  - "The new service ``pgha-pgbouncer-expiry`` resumes the collection's PgBouncer after a pause of 100 s, also after one by hand."

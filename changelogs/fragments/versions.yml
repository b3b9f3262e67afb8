---
minor_changes:
  - >-
    ``preflight.yml``, ``deploy.yml`` and ``upgrade.yml`` warn about an untested version of PostgreSQL or of a tool, and about a pgBackRest that
    is too old for the PostgreSQL, before they change anything.
  - >-
    PostgreSQL 19 works as far as its release candidate shows. That includes the logical move, logical slots with ``wal_level = replica``,
    its higher default of ``max_locks_per_transaction``, and ending a query that pins a buffer during a promotion. ``upgrade.yml`` refuses 19
    while ``pg_hba.conf`` uses ``radius``.
  - pgha_postgresql_settings - ``output_plugin_libraries`` can be a list.
bugfixes:
  - With pgBackRest 2.60, one bad page in a backup failed ``restore.yml``, ``recover_data.yml`` and later the expiry of old backups.
  - With pgBackRest 2.53 or later, an unknown option in its configuration blocked backups and restores. It is now a warning.
  - Status missed an expiry of old backups that failed within a second after the backup.

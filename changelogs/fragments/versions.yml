---
minor_changes:
  - >-
    ``preflight.yml``, ``deploy.yml`` and ``upgrade.yml`` warn about an untested version of PostgreSQL or of a tool before they change
    anything. They refuse a pgBackRest that is too old for the PostgreSQL.
  - >-
    PostgreSQL 19 works as far as its release candidate shows. That includes the logical move, logical slots with ``wal_level = replica``,
    its higher default of ``max_locks_per_transaction``, and ending a query that pins a buffer during a promotion. ``upgrade.yml`` refuses 19
    while ``pg_hba.conf`` uses ``radius``.
  - pgha_postgresql_settings - ``output_plugin_libraries`` can be a list.
bugfixes:
  - On PostgreSQL 17 and later, status did not recognise that a standby was refused for lack of a WAL sender.
  - >-
    ``upgrade.yml`` refuses a minor version that cannot read the columns of the running one, such as 18.6 after 17.12. It used to fail and
    roll back while writes were paused.
  - On PostgreSQL 18, the script of ``recover_data.yml`` also puts back rows that break a ``NOT NULL`` constraint which is ``NOT VALID``.
  - With pgBackRest 2.60, one bad page in a backup failed ``restore.yml``, ``recover_data.yml`` and later the expiry of old backups.
  - With pgBackRest 2.53 or later, an unknown option in its configuration blocked backups and restores. It is now a warning.
  - With a PgBouncer that sends a notice to waiting clients, the drill counted their commits as unknown, and did not check them.
  - >-
    On PostgreSQL 16 and 17, a standby that had outlasted ``max_slot_wal_keep_size`` could keep its invalidated slot, which retained no WAL.
    A long clone or the next outage of that standby could then lose the WAL that it needed. The slot is now replaced.
  - Status missed an expiry of old backups that failed within a second after the backup.

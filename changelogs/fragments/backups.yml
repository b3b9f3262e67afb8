---
breaking_changes:
  - >-
    pgha_backup - by default the repository keeps what is needed for the last 7 days (the new key ``retention_days``), and no longer two full
    backups, which a restore or an upgrade could use up in a day. If you take full backups more often than weekly, give the repository
    room for those of 7 days, or set ``retention_full`` to 2 before the deploy.
  - >-
    pgha_backup - pgBackRest reads only the stanza's own file, and no ``[global]`` section of ``/etc/pgbackrest``. If such a section has encrypted
    your repository, set ``encrypt`` and put its ``repo1-cipher-pass`` into the secrets file as ``backup_key`` before the deploy. Move its other
    options, such as ``repo1-s3-kms-key-id`` or ``repo1-s3-role``, to the new key ``pgbackrest``.
minor_changes:
  - find_transactions - ``pgha_search_limit`` sets the length of each list, a list says what it leaves out, and a line names every table.
bugfixes:
  - find_transactions - a table that is dropped right after ``backup.yml`` has its name, also when a standby searches.
  - >-
    restore, pgha_copy_of - a target just before ``DROP DATABASE``, ``DROP TABLESPACE`` or ``setval`` no longer ends with an invalid database,
    missing files or the changed sequence.
  - pgha_backup - ``retention_full`` is always a number of backups, whatever another pgBackRest configuration on the host says.
  - >-
    find_transactions - the writes of pgha itself are left out, and a job that truncates often no longer hides a drop. A rewritten table, a partition
    and an unlogged table have the right name and verb. Tables that are newer than the recorded names are found on PostgreSQL 18 too.
  - pgha-agent - the write probe no longer runs ``TRUNCATE`` every second, and stays out of the log of pgaudit.

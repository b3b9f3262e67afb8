---
minor_changes:
  - >-
    verify_data - a new playbook checks page checksums and structure on every node of a running cluster, and names the node to rebuild. A
    switchover to a node with known damage needs ``pgha_accept=data_damaged``.
  - >-
    status, metrics and alerts - they cover the proxies, WAL replay, certificate expiry, free space, checksum failures and a failed backup. The
    status also names files that would block a rewind.
  - >-
    backups - WAL is archived asynchronously, and ``archive_queue_max`` defaults to ``auto``, half of what the disk could hold.
  - >-
    deploy - it prints connection strings for JDBC and asyncpg too, generates the locales of ``pgha_databases``, accepts host names with dots and
    capitals, and adds ``postgresql_tls_names`` to the certificates.
  - >-
    rebuild_standby, backup - a clone or a backup goes on after a lost connection, and the next run takes it over.
  - The services on the nodes have systemd watchdogs.
security_fixes:
  - >-
    pgbouncer - before version 1.21, a client could get the result of another client's prepared statement. New clusters now use session mode
    there. One in transaction mode keeps it, and such clients get an error; set ``pool_mode`` to ``session`` for them.
  - >-
    proxies - they ignored ``postgresql_hba``, and ``reload`` did not update them. A new rule that a proxy cannot enforce is refused without
    ``pgha_accept_hba_bypass``, and the status reports an existing one.
  - >-
    pgha_users - ``attributes`` and ``member_of`` are complete lists if they are given, so a deploy revokes what they lack; ``keep_unlisted``
    prevents that. ``PUBLIC`` can lose privileges, and a revoke without effect warns. A mistyped entry no longer loses or prints its password.
bugfixes:
  - >-
    inventory - a variable that refers to an undefined one is refused, and no longer gets its default. Schedules that systemd rejects, an encoding
    without its locale, unquoted S3 keys and oversized pools are understood, refused or warned of. A grant on a missing object only warns.
  - >-
    haproxy - lag and a fault of ``pgha-observer`` or ``pgha-health`` no longer close sessions. Sessions from before a reload are closed with their
    node. Pgpool-II restarts on one host at a time.
  - >-
    pgbouncer - the owner of a database can restore its own dump. The function ``pgha_proxy.verifier`` is now ``information_schema.pgha_verifier``.
  - >-
    backups - bad page checksums are reported, and keep the last clean backup from expiring. A paused standby, a call of pgBackRest by root, or new
    certificates no longer fail a backup, and event triggers or prepared transactions no longer fail its verification.
  - >-
    restore - each file system is budgeted and watched, and a mistyped restore point costs one attempt.
  - >-
    rewind - a refused connection or an unreadable file no longer forces a clone, and a server log in the data directory is kept.
  - >-
    upgrade - it tries each node's settings with the new version first, works with more tables than locks, and analyses partitioned tables.
  - The warnings of pgBackRest, ``pg_basebackup``, ``pg_rewind`` and ``pg_upgrade`` are shown.

---
minor_changes:
  - "``pgha_backup`` sets up pgBackRest with a repository host, a shared directory or S3, with timers, findings, events and metrics.
    ``backup.yml`` takes a backup, and ``verify_backup.yml`` restores and checks the latest."
  - "``restore.yml`` restores the cluster to a time, an LSN, a restore point or the latest state, also onto new servers."
  - "``pgha_rebuild=backup`` builds a standby from the repository, with a delta restore."
  - "``upgrade.yml`` upgrades PostgreSQL in place to a new major version, with the standbys."
  - On PostgreSQL 17 and later, logical slots with the option ``failover`` survive a switchover and a failover.
bugfixes:
  - "``postgresql_version`` may be a number without quotes."

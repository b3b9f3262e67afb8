---
minor_changes:
  - With ``pgha_backup``, a node takes the WAL that the primary has removed from the backup repository, and needs no clone. The new service
    ``pgha-catch-up`` does this on a running standby, without ``restore_command``.
  - pg_standby - the option ``wal_of`` counts the WAL in a cluster's backup repository as available.
  - patroni role - ``patroni_promotion_slots`` names replication slots that a member creates before its promotion.
bugfixes:
  - A rewind no longer ends in "After pg_rewind the WAL ... is missing" and a full clone when the primary is busy.
  - On ``pacemaker`` and ``patroni``, the slots for the other nodes are created before a promotion, so that they retain the WAL of the divergence point.
  - A rewind fetches the WAL of the last common checkpoint if the old primary has removed it, and keeps it if the new primary has.
  - The automatic rejoin waits for disk space for the primary's WAL, instead of failing in the middle of ``pg_rewind``.
  - rebuild_standby, add_standby - wait for as long as the standby catches up, instead of failing after three or five minutes.
  - pg_standby, pg_basebackup - a running standby of a busy primary is no longer taken for diverged.

---
major_changes:
  - Each node rehearses what its next promotion, restart, reboot and rejoin need. A failure is a finding, an alert and a metric, and makes a switchover
    or rolling restart refuse. Status says "redundant" only if a failover would work, which includes the primary's fence device.
minor_changes:
  - A rolling restart lowers ``max_connections`` and the related limits, with one restart of the primary.
  - "``postgresql_ident`` sets user name maps, and ``postgresql_limits`` the open files and locked memory of PostgreSQL."
  - Status quotes the cause of a failure from the server log, estimates the replay time of a promotion, and warns before transaction IDs run out.
  - An ``ALTER SYSTEM`` of a replication setting is undone, with the event ``settings_repaired``.
  - A host of a ZooKeeper ensemble can get a new address.
bugfixes:
  - The deploy of a stopped ``pacemaker`` cluster no longer refuses an ``ALTER SYSTEM`` setting with which the cluster was running.
  - On ``pacemaker`` with two nodes, a standby that wins the election and dies before its promotion gives way to the old primary.
  - The cluster's roles no longer depend on the privileges of ``PUBLIC``. A deploy removes their expiry dates and connection limits, and corrects the
    mode of the data directory.
  - A standby starts with the limits that its WAL needs. One with a lower ``max_connections`` than its primary could not be promoted.
  - "``pgha-agent`` promotes a standby even if its own role has been locked."
  - A deploy sizes the settings again if a node no longer has the memory for them.

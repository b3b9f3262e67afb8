---
minor_changes:
  - postgresql - ``postgresql_wal_directory`` puts the WAL on a disk of its own; ``pg_standby`` and ``pg_basebackup`` take ``wal_directory``.
  - status - a new section and JSON key ``warnings`` names each replication slot that a failover would lose, and costly settings.
  - The filter ``session_options`` returns the ``PGOPTIONS`` of the cluster's own sessions.
bugfixes:
  - The cluster's own sessions pin timeouts, isolation level, ``search_path`` and the like. A serializable default took the standby
    down, and a ``statement_timeout`` cancelled checkpoints.
  - switchover - replication clients that do not confirm, silent connections and a hanging archive command no longer delay it.
  - status - finds unsafe settings in every spelling, on every node, and when ``ALTER SYSTEM``, ``ALTER DATABASE`` or ``ALTER ROLE`` set them.
  - deploy - refuses limits that leave no room for a database's replication slots, origins or prepared transactions, before it is stopped.
  - deploy - refuses settings that break replication or health checks, such as ``wal_receiver_status_interval = 0`` and ``promote_trigger_file``.
  - stack_pacemaker - a ``restore_command`` in the settings takes effect.
  - failover_agent - works with ``allow_alter_system = off``.
  - pg_standby - a clone keeps a ``pg_wal`` that is a symbolic link or a mount point, and survives a stall longer than ``wal_sender_timeout``.

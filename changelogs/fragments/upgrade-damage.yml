---
bugfixes:
  - >-
    upgrade - a subscription or another background worker could write on the primary while ``pg_upgrade`` ran, which left the standbys
    with missing rows and damaged tables. If 0.2.0 has upgraded a cluster with such a worker, run ``pg_amcheck`` on every node, and clone
    each standby with ``rebuild_standby.yml -e pgha_rebuild=clone``. If the primary has changed since, compare its data with the source first.
  - >-
    rewind - after a major upgrade with a tablespace, a rewind could silently overwrite live tables with stale data. If 0.2.0 has upgraded
    such a cluster, delete the old version's ``PG_<version>_*`` in each tablespace on every node, and clone each standby that was rewound
    since. If such a node has been the primary since, check its data against a restored backup.
  - >-
    rewind - it no longer deletes the moved-aside copy of a tablespace, or adds that of the primary. Patroni's own automatic rewind still
    deletes such a copy.
  - >-
    upgrade - from before PostgreSQL 17, subscriptions lose their list of tables and discard changes once they are enabled. The upgrade is
    now refused without ``pgha_accept=subscription_reset``, and names the steps that restore them.
  - >-
    upgrade - on ``vote`` and ``keepalived``, systemd could stop the server that ``pg_upgrade`` had just started on a busy node, so the
    upgrade failed and was rolled back.
  - >-
    backups - creating or upgrading the stanza failed with ``unable to acquire lock`` if PostgreSQL tried to archive at that moment. It now
    waits for the lock.
  - status - after an interrupted major upgrade, it advises to run the upgrade again, and no longer to end maintenance mode.

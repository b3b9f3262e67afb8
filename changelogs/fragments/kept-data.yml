---
breaking_changes:
  - >-
    No clone or rewind deletes the ``<data>.pgha-old-*`` and ``<data>.pgha-diverged-*`` of earlier ones any more, because they may
    be the only copy of some rows. Delete them yourself when you no longer need them; a copy that does not fit lists them. The
    option ``keep`` of ``pg_basebackup`` and ``pg_standby`` now defaults to 0, which keeps all.
bugfixes:
  - >-
    Patroni's automatic rewind deleted the moved-aside copy of a tablespace. The fix takes effect when Patroni next starts on a
    node, so run ``rolling_restart.yml`` if you have such a copy.
  - A member of etcd that is replaced a second time keeps the data of the first time.

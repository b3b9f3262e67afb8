---
major_changes:
  - The hosts of the new group ``pgha_replica`` are read replicas, on every streaming stack. Commits never wait for them, and they are never promoted.
    They follow a failover by themselves, and may have their own settings and a ``pgha_apply_delay``. HAProxy leads to them on ``pgha_replica_port``,
    and ``remove_replica.yml`` removes one.
minor_changes:
  - An apply delay may combine units, as in ``1h 30min``, and may be given in weeks.

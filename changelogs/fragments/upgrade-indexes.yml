---
breaking_changes:
  - >-
    ``upgrade.yml`` rebuilds the indexes and generated columns that the new version computes differently, such as those for text search, ``pg_trgm`` and
    ``ltree`` in PostgreSQL 18. Before, lookups could miss rows. Unique indexes and generated columns among them prolong the pause, and the plan lists them.
    If an earlier release has upgraded a cluster to 18, rebuild what ``docs/guides/upgrade.md`` lists.
  - >-
    If the source of a standby cluster records no collation versions, ``promote_cluster.yml`` rebuilds the text indexes before it takes clients. To keep the
    shorter outage and rebuild them yourself, add ``-e pgha_accept=collation_mismatch``.

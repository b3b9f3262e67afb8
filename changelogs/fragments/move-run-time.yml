---
breaking_changes:
  - The promotion of a logical move is refused while a server setting that changes query results, such as ``timezone``, ``datestyle`` or
    ``default_text_search_config``, differs between the sides. Put the source's value in the new cluster's ``pgha_postgresql_settings``.
  - In a logical move that is in progress, deploy both clusters, so that their PgBouncers notice the promotion. Its freeze and gate are
    renewed by the next comparison; foreign tables and ``TRUNCATE`` are covered only in a move that begins with this release.
bugfixes:
  - logical move - a table without a key could lose the wrong one of two equal rows after the comparison. It is compared again in the pause.
  - logical move - DDL passed the freeze with ``session_replication_role = replica``, and a rewritten table did not void the comparison.
  - logical move - materialized views were refreshed in UTC. They get their owner's settings, and a later refresh on the source is repeated.
  - logical move - ``REFRESH MATERIALIZED VIEW CONCURRENTLY``, some statements on temporary tables, and the owner's ``pg_dump`` and ``vacuumdb``
    failed. A restored dump is no longer frozen.
  - logical move - replication stopped at the ``TRUNCATE`` of a table that a partitioned, unlogged or not yet copied table refers to.
  - logical move - the read-only side took writes to sequences, large objects, materialized views, foreign tables and the tables of
    extensions, and a role with ``default_transaction_read_only = off`` connected to it.
  - logical move - after the promotion, clients of PgBouncer stayed read-only, or stayed on the old side.

---
bugfixes:
  - >-
    When a cluster adopts a database, or a standby cluster copies one, every node gets the settings that change the results of queries,
    such as ``timezone``, ``search_path`` and ``default_text_search_config``. Before, a failover or a promotion reset those that the
    inventory lacked, so that dates moved and full-text lookups missed rows.
  - >-
    A backup holds those settings, so a restore on new servers, ``pgha_copy_of`` and a standby cluster that follows a repository get them too.
    Backups of earlier releases lack them.
  - A standby cluster also checks the collations inside indexed range and composite types.
breaking_changes:
  - >-
    If an earlier release has adopted your database, status reports ``setting_differs`` for such settings that only some nodes have. Put
    them into ``pgha_postgresql_settings``. On a standby cluster that an earlier release has copied, compare them with the source's.

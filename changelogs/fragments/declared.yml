---
minor_changes:
  - >-
    ``pgha_databases`` takes ``schemas`` and ``settings``, and ``pgha_users`` takes ``settings`` and ``database_settings``. With ``default_for``, a
    privilege also covers the tables, sequences or functions that are created later.
  - A webhook can be reached through an HTTP proxy, with ``webhook_proxy`` in ``pgha_hooks``.
bugfixes:
  - >-
    A deploy no longer fails on an extension whose library has just been added to ``shared_preload_libraries``. It names the restart that the extension
    waits for.
  - >-
    The jobs of pg_cron no longer fail on ``pg_hba.conf``: with ``pg_cron`` in ``shared_preload_libraries``, ``cron.use_background_workers`` is on by
    default. A running cluster is not restarted for it; status lists it as pending until the next restart. If your jobs already work through your own
    ``postgresql_hba`` entry and should go on that way, set it to ``false``.

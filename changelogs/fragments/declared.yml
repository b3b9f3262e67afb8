---
minor_changes:
  - >-
    ``pgha_databases`` takes ``schemas`` and ``settings``, and ``pgha_users`` takes ``settings`` and ``database_settings``. With ``default_for``, a
    privilege also covers the tables, sequences or functions that are created later.
bugfixes:
  - >-
    A deploy no longer fails on an extension whose library has just been added to ``shared_preload_libraries``. It names the restart that the extension
    waits for.

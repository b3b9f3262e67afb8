---
bugfixes:
  - With ``pgha_backup``, the status no longer warns of a former primary's unarchived WAL files (``wal_not_archived``) unless the archive has a gap.
    The new primary archives them.

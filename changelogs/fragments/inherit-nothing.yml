---
minor_changes:
  - The rehearsal opens each database, so a standby that cannot open one no longer counts as redundant.
  - The preflight names a parent of the data, WAL, archive or tablespace directory that ``postgres`` cannot enter.
bugfixes:
  - Playbooks and ``pgha`` no longer inherit the host's umask, locale, proxies or ``PG*`` variables. Under the umask 077, only root could read the
    locale of a database, which then could not be opened after a failover. A deploy repairs such a locale.
  - The user ``postgres`` may have another home than ``/var/lib/postgresql``.

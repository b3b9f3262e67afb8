---
breaking_changes:
  - >-
    A new ``pgha_copy_of`` cluster and the test copy of a site's drill reach no other server. Foreign servers of any wrapper, dblink, and functions in untrusted
    languages fail there until you open them as ``docs/guides/backups.md`` shows. Before, a ``DELETE`` on a copy's foreign table reached production. A copy
    that exists already is not changed; make it again, or point its foreign servers elsewhere.

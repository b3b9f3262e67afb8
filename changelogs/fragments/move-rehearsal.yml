---
minor_changes:
  - logical move - the deploy runs a trial move on two private servers before it changes the source, also in check mode, and names what fails.
    A ``NOT VALID`` check that no row breaks, and a ``NOT ENFORCED`` one, are no longer refused.
breaking_changes:
  - A logical move compares more of the schema, such as the order of columns and the owners of extensions. If the promotion of a move in progress names such a
    difference, deploy the copy with ``-e pgha_accept=copy_again``. That cannot correct an older version,
    so end a move that is already promoted before you upgrade.
bugfixes:
  - logical move - a first copy that failed left DDL frozen on the source. It is undone.
  - logical move - checks and indexes that reject rows on the copy, and materialized views that cannot be refreshed there, were found only after the freeze.
  - logical move - the columns of an inheriting table could be reordered, extensions became those of ``postgres``,
    and disabled foreign-key triggers were enabled.
  - logical move - the jobs of pg_cron in the database ``postgres`` were left behind without a word, and a database with that extension could not be copied.
  - logical move - a name that is a keyword in only one version, a renamed role, or a byte that is not UTF-8 in a ``SQL_ASCII`` function blocked the move.

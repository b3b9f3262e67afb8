---
minor_changes:
  - Validation reports the errors of all its checks at once, and says why it refuses ``md5`` or ``trust`` in ``postgresql_hba``.
breaking_changes:
  - A value in ``pgha_postgresql_settings`` that still has the single quotes of ``postgresql.conf``, such as ``"'x.log'"``, is refused, because they
    became part of the value. Remove them.

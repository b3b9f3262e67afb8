---
minor_changes:
  - >-
    ``pgha_users`` and ``pgha_databases`` are applied in one task, however many there are. Check mode now also shows the memberships, extensions and
    privileges of new roles, and ``--diff`` lists each change.

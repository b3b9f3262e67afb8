---
breaking_changes:
  - >-
    recover_data - only superusers can connect to the new database, it belongs to ``postgres``, and its foreign servers are closed. To give it to
    the application, run the ``ALTER DATABASE`` statements that the result shows, and open its foreign servers as the backup guide says.
minor_changes:
  - >-
    recover_data - for tables and schemas it writes a script that puts them back with their rows, sequences, foreign keys and views, whether they
    were dropped or still exist.
bugfixes:
  - >-
    recover_data - an orphan row, an expired check, a function that needs the search path or a damaged page no longer prevents the delivery. The
    result lists what could not be rebuilt, and each function that is left out with a table.
  - >-
    recover_data - an inheriting table keeps the order of its columns, and materialized views are computed with the settings of their owner and
    database, and are named.

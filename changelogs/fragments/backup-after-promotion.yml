---
bugfixes:
  - A backup failed with "WAL timeline does not match pg_control timeline" if it began in the first minutes after a switchover or failover.

---
bugfixes:
  - status, rebuild_standby - a zero-filled segment in ``pg_wal`` no longer hides the end of a stopped node's WAL.
  - rebuild_standby - the diverged WAL that a rewind keeps no longer includes recycled segments.
  - switchover - no longer times out waiting for the shutdown checkpoint when the standby's ``pg_wal`` holds a zero-filled segment.

---
bugfixes:
  - switchover - no longer times out waiting for the shutdown checkpoint when the standby's ``pg_wal`` holds a zero-filled segment.

---
bugfixes:
  - pg_standby - a rewind during which the primary removes the WAL of the fork is followed by a clone. It counted as done, and the server
    and its rebuild waited for ever.

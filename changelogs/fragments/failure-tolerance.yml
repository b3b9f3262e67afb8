---
major_changes:
  - >-
    All timeouts derive from the new variable ``pgha_failure_tolerance_seconds``, default 5. A shorter stall no longer gets a node
    fenced. On the stacks ``pacemaker`` and ``drbd`` the outage after a power cut grows by about 4 s; set it to 1 for the timing of 0.1.0.
minor_changes:
  - pgha-agent - Acts without waiting for the tolerance when the fence device reports a silent peer as off.
bugfixes:
  - pgha-agent - A slow disk causes a failover after 30 s instead of 7.5 s.
  - stack_pacemaker, stack_drbd - One lost round of pings, or a reboot of the ping target, no longer moves the primary.
  - postgresql - Backups and logical subscribers have a ``wal_sender_timeout`` of 60 s instead of the standbys' short one.

---
minor_changes:
  - stack_pacemaker - a failover is a second shorter, and of two servers the standby keeps the read address through it.

---
bugfixes:
  - >-
    pgha-agent - a node whose PostgreSQL is only slow to answer keeps its VIPs. A lock on ``pg_authid``, as ``VACUUM FULL`` takes it, made the primary
    drop the write VIP after 2 seconds, which reset all sessions.
  - >-
    health endpoints - ``/primary`` stays 200 while PostgreSQL does not respond, until the cluster manager gives the primary up, and ``/replica`` for the
    failure tolerance plus 10 seconds. Load balancers no longer close the sessions of a slow node.
  - Clients that use up PostgreSQL's lock table, memory or open files no longer cause a failover.
  - pgha-agent - a standby is promoted even if the lost primary held a lock on a shared catalog.
  - pgha-agent - when PostgreSQL crashes just after a start, the next start no longer waits for a timeout of 10 seconds.
  - >-
    pacemaker - a standby that runs with a lower ``max_connections``, or a related limit, than its lost primary is restarted within the promotion.
    The promotion failed before, and was repeated only after a minute.

---
bugfixes:
  - >-
    pgha-agent - a node whose PostgreSQL is only slow to answer keeps its VIPs. A lock on ``pg_authid``, as ``VACUUM FULL`` takes it, made the primary
    drop the write VIP after 2 seconds, which reset all sessions.
  - >-
    health endpoints - ``/primary`` stays 200 while PostgreSQL does not respond, until the cluster manager gives the primary up, and ``/replica``,
    also with ``?lag``, for the
    failure tolerance plus 10 seconds. Load balancers no longer close the sessions of a slow node.
  - >-
    A restart of pgha-agent, pgha-guard or pgha-observer during a long lock on a catalog, as in a deploy, no longer causes a failover, moves a VIP or
    closes a route.
  - >-
    The read VIP stays on a standby whose stream or heartbeats stall for less than the failure tolerance, on an idle standby while pgha-agent is down on the
    primary, and on ``pacemaker`` while the standby only fails to answer a poll.
  - Clients that use up PostgreSQL's lock table, memory, open files or transaction IDs no longer cause a failover.
  - pgha-agent - a standby is promoted even if the lost primary held a lock on a shared catalog, or clients hold all of its connection slots.
  - pgha-agent - when PostgreSQL crashes just after a start, the next start no longer waits for a timeout of 10 seconds.
  - >-
    pacemaker - a standby that runs with a lower ``max_connections``, or a related limit, than its lost primary is restarted within the promotion.
    The promotion failed before, and was repeated only after a minute.

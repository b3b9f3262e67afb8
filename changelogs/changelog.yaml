---
ancestor: null
releases:
  0.1.0:
    release_date: "2026-12-26"
    changes:
      release_summary: >-
        The first release. PostgreSQL high availability on Debian 12 and 13 with four stacks: ``pacemaker``, ``keepalived``, ``vote``
        and ``drbd`` (a DRBD device or a shared disk). One playbook each for deploy, status, switchover, failover, rebuilding, adding
        and removing a standby, reload, rolling restart, fence checks, and DRBD verification and split brain. A local lab for the demo
        and the tests.

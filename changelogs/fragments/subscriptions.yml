---
breaking_changes:
  - >-
    The primary changes ``synchronous_commit = off``, the default of a subscription, to ``on`` in every subscription, because a
    failover could skip rows. Each applied transaction then waits for the standby. If a subscription cannot afford that and may
    skip rows, run ``ALTER SUBSCRIPTION ... SET (synchronous_commit = local)`` before the deploy. If a subscription has been
    through a failover with ``off``, compare its tables with the publisher's.
bugfixes:
  - >-
    While a subscription is enabled, a primary whose postmaster has died is restarted in place. Its apply worker may have
    confirmed rows to the publisher that no standby has, and a failover skipped them.

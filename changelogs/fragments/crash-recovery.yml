---
bugfixes:
  - rebuild_standby, failover - crash recovery no longer fails with "could not create file, File exists" when the node crashed just after
    the rollback of a new unlogged table. The write probe of pgha-agent could cause that on a primary that froze and was then fenced.

---
minor_changes:
  - pgha - ``pgha why`` explains the role of a node and names the next command. ``pgha switchover`` switches over from any node, with the
    refusals and the PgBouncer pause of the playbook. Both use TCP port 5481 (``pgha_control_port``) between the nodes; open it in a firewall of your own.
bugfixes:
  - switchover - a primary that is paused or in maintenance mode is refused before PgBouncer is paused.
  - switchover - naming one of two primaries as the target is refused, and no longer reported as done.
  - switchover - on ``pacemaker`` the primary waits for a standby that lags after its checkpoint, and no longer gives up at once.

---
major_changes:
  - On the stacks ``pacemaker``, ``keepalived`` and ``vote`` only the cluster manager can start PostgreSQL. A deploy puts that into effect
    without a restart. To start it by hand, put ``pgha-start-permit run`` before the command.
minor_changes:
  - status - reports drift in the files, services and CIB settings that the safety rules depend on.
  - deploy, status - check the resource agent ``ocf:heartbeat:pgsql`` for the hooks that the collection relies on.
  - status, failover - name the node with the newest data, which is promoted without ``pgha_accept_loss``, or say that the nodes have diverged.
bugfixes:
  - stack_pacemaker - a stale primary that Pacemaker probes is stopped, and the real primary is no longer demoted.
  - postgres_info - ``lsn`` is the end of the WAL, also on a restarted standby and on a server that has crashed.
  - pgha-agent - a stale primary no longer takes the VIPs while it is being stopped.
  - pgha-agent - ``failover`` works when the peer knows of a newer term and is not primary.

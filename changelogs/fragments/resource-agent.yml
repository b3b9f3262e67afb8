---
major_changes:
  - pacemaker - ``ocf:pgha:pgsql`` is a resource agent of our own, and no longer wraps ``ocf:heartbeat:pgsql``. A deploy migrates a running cluster
    without a restart. Until then ``switchover.yml`` refuses it.
minor_changes:
  - pacemaker - ``pgha_replication_mode`` may be ``strict``.
  - pacemaker - with three or more nodes, commits wait for a quorum of the standbys, whose data status is ``STREAMING|QUORUM``. Such a cluster also
    fails over in ``async`` mode.
  - pacemaker - ``pgha_failover_priority`` chooses the successor of the primary, or excludes a node.
  - pacemaker - a primary that ran without a standby resumes by itself after a power cut.
  - pacemaker - standbys stream from the primary's own address, over the replication network if there is one.
  - pacemaker - the default of ``stack_pacemaker_monitor_seconds`` is 10. A crash is still reported at once.
  - status - the finding ``connections_exhausted`` names a node on which not even a superuser can connect.
bugfixes:
  - pacemaker - clients that took every connection slot left the cluster without a primary.
  - pacemaker - a reload on an isolated primary could release commits that its successor lacked.
  - pacemaker - a backend that outlived its postmaster kept the node from rejoining, and so did ``ALTER SYSTEM SET recovery_target_timeline``.
  - pacemaker - a node that had rebooted before a slow fence device reported its success stayed out of the cluster.
  - pacemaker - the automatic rejoin waits until the new primary has its VIP, so its first attempt no longer fails for that reason.
  - corosync - with three or more nodes, a lost node was detected only after 2.2 times the failure tolerance.
  - pacemaker, drbd - ``pgha-recall`` took up to 10 s to notice lost node attributes, so a short stall of the standby could restart the primary.
  - pacemaker, drbd - a node that was lost within seconds after the other had started Pacemaker counted as stopped, and was not fenced.
  - pacemaker - ``rebuild_standby.yml`` and ``add_standby.yml`` could end before the standby was synchronous.
  - pacemaker - with ping targets, a primary that was promoted within seconds of its boot lost its role to the standby.

---
major_changes:
  - On ``pacemaker``, ``keepalived`` and ``vote``, a primary that makes no progress for the failure tolerance plus 10 s is replaced, even if it
    cannot stop itself. If snapshots freeze your disks for longer than 15 s, raise ``pgha_failure_tolerance_seconds``.
minor_changes:
  - Status, ``pgha why``, alerts and metrics name hung and failing disks, suspended processes and slow commits. Status also watches the space for state
    and logs, and warns of moved-aside data.
  - The drill has the fault ``hang``, and runs it by default where the stack detects it.
  - The lab's command ``server`` makes disks, processes, links, memory and clocks sick, and ``make bench-faults`` measures the outages.
  - For the standby's write probe, the replication role may connect from the nodes to the database ``postgres``. ``pgha-agent`` has ``CAP_KILL``.
  - >-
    Corosync sends packets of at most 1280 bytes, so a link that drops larger ones no longer stalls the cluster. If a link between your nodes has a
    smaller MTU, set ``totem.knet_mtu`` in ``corosync_settings`` before the deploy.
bugfixes:
  - A plain ``kill`` of the postmaster no longer leaves it refusing connections for ever.
  - A full disk under the state directory no longer prevents a failover.
  - The slot of an absent standby is dropped before it fills the primary's disk.
  - A rebuild moves the remains of a deleted data directory aside, and no longer refuses them.
  - On ``pacemaker``, a query that blocks replay no longer makes an election fail.
  - systemd no longer stops Pacemaker or Patroni when the OOM killer takes a backend, and waits for the mount of ``postgresql_wal_directory``.
  - Playbooks treat a node that accepts the SSH login and then hangs as unreachable after 20 s. They waited for ever.
  - A deploy installs ``logrotate``. On a minimal Debian no log was rotated.

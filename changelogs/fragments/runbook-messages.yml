---
bugfixes:
  - >-
    ``rebuild_standby`` and ``pgha rebuild`` clone a former primary that may have commits which no other node has, so that their rows stay readable in the
    old data directory. They rewound it, which keeps only the WAL. To rewind such a node, add ``-e pgha_accept=data_loss`` or ``--accept data_loss``.
  - restore - with ``pgha_restore_timeline``, the plan says that the commits of later timelines are discarded.
  - pgha-agent - a failed fencing or start is logged with the error of the device or the program.
  - A deploy refuses a cluster with two primaries. It could start a cluster manager that then stopped one of them, without asking which.
  - Without quorum, the status names that as the cause of the outage, and no longer the fence device.
  - The status says that a lost node is not off if that node has just answered, before it names the command that confirms it as off.
  - failover - a refusal offers ``pgha_accept_loss`` only if the target may lack commits.

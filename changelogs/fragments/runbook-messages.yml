---
bugfixes:
  - >-
    For a former primary that may have commits which no other node has, the status advises ``rebuild_standby`` with ``pgha_rebuild=clone``, which keeps
    their rows. It advised a rewind, whose plan said that the data was kept although only the WAL is.
  - restore - with ``pgha_restore_timeline``, the plan says that the commits of later timelines are discarded.
  - pgha-agent - a failed fencing or start is logged with the error of the device or the program.
  - A deploy refuses a cluster with two primaries. It could start a cluster manager that then stopped one of them, without asking which.
  - Without quorum, the status names that as the cause of the outage, and no longer the fence device.
  - failover - a refusal offers ``pgha_accept_loss`` only if the target may lack commits.

---
major_changes:
  - With ``pgha_etcd``, the stack ``vote`` fails over in ``sync`` mode without fence devices, or when a fence device does not answer.
    See ``inventories/example_cloud``. A deploy turns it on or off on a running cluster.
minor_changes:
  - A new ``patroni`` cluster on Debian 13 can use etcd in place of ZooKeeper (``pgha_etcd``).
  - The drill has the faults ``isolate_standby`` and ``isolate_primary`` for clusters with etcd.

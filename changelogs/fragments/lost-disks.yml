---
minor_changes:
  - remove_cluster - with ``pgha_accept=data_loss``, it resets a stopped ``drbd`` cluster whose disks are lost.

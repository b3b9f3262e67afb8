---
bugfixes:
  - drbd - a switchover in the first 20 seconds after a disk had caught up failed, though the status called the cluster whole.

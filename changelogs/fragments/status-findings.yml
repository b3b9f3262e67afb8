---
bugfixes:
  - status - an interrupted major upgrade is reported as ``upgrade_incomplete``, also when maintenance mode has been ended.
  - status - on ``drbd``, a passive node on which the service has just crashed is reported as ``resource_failed``, and the cluster as not redundant.

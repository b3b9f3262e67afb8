---
bugfixes:
  - status - a ``pacemaker`` cluster without a replication VIP, such as that of ``example_minimal``, is no longer reported as ``DEGRADED`` with
    missing constraints, and its drill is no longer refused.

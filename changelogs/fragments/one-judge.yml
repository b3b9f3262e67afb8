---
minor_changes:
  - >-
    ``pgha status``, ``pgha check``, ``/status`` and the metrics now apply the rules of the status playbook. Their JSON has
    gained ``state`` and ``findings``. ``pgha check`` uses the playbook's messages, and also reports an absent member, a
    missing vote, blocked writes, another node's failed rehearsal, and a fence device that does not answer ``pgha-agent``.
    It is CRITICAL for every critical finding, which now includes ``backup_damaged``.
bugfixes:
  - >-
    The status playbook no longer calls a cluster redundant that is in maintenance mode or without quorum, or whose cluster
    manager would not promote the standby.

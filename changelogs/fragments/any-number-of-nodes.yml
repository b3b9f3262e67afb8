---
minor_changes:
  - Status says whether the cluster would survive the loss of any one node, of any two, and of each zone. The JSON has that under ``survives``.
  - Status has the new findings ``single_node`` and ``commits_in_one_zone``.
  - On ``vote`` with three or more nodes, ``failover.yml`` promotes a node after the loss of the majority, with ``-e pgha_accept=node_down``.
bugfixes:
  - With three or more nodes, a logical client of a new primary could get changes that no standby had, until the former primary was given up.
  - Status reports blocked writes also when some standbys stream, but fewer than a commit needs.

---
bugfixes:
  - pacemaker - a primary whose ``/var/lib/pgha-guard/record.json`` was missing, damaged or older turned synchronous replication off, and its
    standby could be promoted without the later commits. The setting now stays, and the file is restored.
  - pacemaker - with two nodes and a witness, a standby whose cluster tools were slow could miss its loss of quorum, and be promoted without
    commits. Its admission now expires unless Corosync confirms the quorum. When a standby is lost, commits wait until it is fenced or that
    time has passed, which is up to 8 s longer by default.
  - pacemaker - with three or more nodes, a failover could lose commits that a standby had confirmed after its ``pgha-guard`` had missed a
    restart of the primary. A node that lost power during its promotion could be promoted after a later election.

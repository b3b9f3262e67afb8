---
minor_changes:
  - pgha-agent - ``pgha-agent forget`` gives up a node's term. Status and the runbooks advise it in place of deleting the state file.
  - etcd - ``etcd_replace_member`` replaces a member whose data is damaged.
bugfixes:
  - pgha-agent - an older or foreign state file could turn synchronous replication off for an admitted standby, promote a standby beside its
    primary, or let a replaced primary start. Such a file, and a damaged one, is now repaired or disregarded; see the limits for what remains.
  - pgha-agent - with etcd, a replaced primary could continue without the new primary's commits if that node had lost its state file.
  - pgha-agent - a node that had lost ``etcd.json`` trusted an etcd that was rolled back.
  - rejoin - an unreadable record of the attempts is reported, and leaves the node to the operator.

---
major_changes:
  - The stack ``vote`` with ``pgha_etcd`` takes one to seven nodes. With three or more, a majority elects the primary, each commit is on two nodes, and
    no fence device is needed. Three nodes are the recommended set-up; see ``inventories/example_three``. Only an even number needs a witness.
  - A ``vote`` cluster with etcd grows and shrinks while it runs, with ``add_standby`` and ``remove_standby``. A witness can become a node, and the reverse.
minor_changes:
  - The new host variable ``pgha_zone`` names the zone of a node or witness. A layout in which etcd depends on one zone of several is refused.

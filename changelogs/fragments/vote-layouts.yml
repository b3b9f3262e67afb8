---
minor_changes:
  - The stack ``vote`` with ``pgha_etcd`` takes one to seven nodes. It needs a witness only for an even number. See ``inventories/example_three``.
  - The new host variable ``pgha_zone`` names the zone of a node or witness. A layout in which etcd depends on one zone of several is refused.
  - A ``vote`` cluster with etcd grows and shrinks while it runs, with ``add_standby`` and ``remove_standby``. A witness can become a node, and the reverse.

---
minor_changes:
  - The stack ``vote`` with ``pgha_etcd`` takes one to seven nodes. It needs a witness only for an even number. See ``inventories/example_three``.
  - The new host variable ``pgha_zone`` names the zone of a node or witness. A layout in which etcd depends on one zone of several is refused.

---
release_summary: >-
  Three plain servers now make a cluster without fence devices, and an existing ``vote`` cluster can grow to that while it runs. Read replicas follow a
  failover by themselves. The cluster runs PostgreSQL 18, from packages or your own build. ``pgha failover`` and ``pgha rebuild`` work on a node, without
  Ansible. Several ways to get wrong data or to expose a secret are fixed. The controller needs Python 3.15. A cluster of any earlier release is upgraded by
  a deploy under load; read "Breaking Changes", "Removed Features" and "Security Fixes" first.

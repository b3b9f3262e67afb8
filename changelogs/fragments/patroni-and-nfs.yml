---
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The stack ``patroni`` runs Debian's Patroni on a ZooKeeper ensemble, under the same playbooks.
  - On the stack ``drbd``, ``pgha_service`` can be an NFS server with declared ``exports``.
  - "``make bench-compare`` measures the same faults on every stack."

---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL managed by Patroni on ZooKeeper
    version_added: 0.2.0
    description:
      - Combines the base roles into a cluster of two or more nodes with a ZooKeeper ensemble. Playbooks include it with
        C(tasks_from) set to an operation. It reads the C(pgha_*) variables of the inventory.
    options: {}

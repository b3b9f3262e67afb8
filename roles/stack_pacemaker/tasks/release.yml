---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary, before `pgha_target` is removed. Without pgha-data, Pacemaker never starts PostgreSQL on that node again (S2).
# pgha-leaving lets the status report an unfinished removal.
- name: Stop PostgreSQL on the node and mark it as being removed
  pgha.cluster.crm_node:
    name: "{{ pgha_config.target }}"
    attributes:
      pgha-data:
      pgha-leaving: "begun"
    wait: "{{ stack_pacemaker_wait_seconds }}"

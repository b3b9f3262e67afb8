---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: node_ids
  short_description: Collect the existing Corosync node IDs
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Reads the IDs in each node's C(corosync.conf) from the fact C(stack_<stack>_discovered). A node keeps its ID when another
      is added or removed, because Corosync cannot change it while running.
  positional: database, stack
  options:
    _input:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    database:
      description: The names of the nodes.
      type: list
      elements: str
      required: true
    stack:
      description: The name of the stack whose role has set the fact.
      type: str
      required: true
EXAMPLES: |
  known: "{{ hostvars | pgha.cluster.node_ids(groups['pgha_database'], pgha_stack) }}"
RETURN:
  _value:
    description: The ID by node name. Nodes that are not yet in the Corosync configuration are omitted.
    type: dict

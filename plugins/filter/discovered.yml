---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: discovered
  short_description: Collect the discovered state of each node
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Collects the fact C(stack_<stack>_discovered) of each node, for the C(cluster_*) modules.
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
  servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], pgha_stack) }}"
RETURN:
  _value:
    description: One dictionary per node, with the keys C(name), C(postgres), C(attributes), C(member) and C(quorum).
    type: list
    elements: dict

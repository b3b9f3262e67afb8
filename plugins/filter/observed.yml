---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: observed
  short_description: Collect the state that each node reported for the status
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Collects the result C(stack_<stack>_observed) of each node. It is empty for an unreachable node.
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
      description: The name of the stack whose role has registered the result.
      type: str
      required: true
EXAMPLES: |
  servers: "{{ hostvars | pgha.cluster.observed(groups['pgha_database'], pgha_stack) }}"
RETURN:
  _value:
    description: One dictionary per node, with the keys C(name), C(reached), C(postgres), C(crm), C(fencing) and C(addresses).
    type: list
    elements: dict

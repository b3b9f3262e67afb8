---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: fence_topology
  short_description: Return the fencing levels of each node
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns an empty list if no node has more than one device, and otherwise the levels of every node.
    - Levels are tried in order until one succeeds. All devices of a level must succeed, for example the two PDUs that feed
      a node's two power supplies.
  options:
    _input:
      description: The result of P(pgha.cluster.fence_primitives#filter).
      type: list
      elements: dict
      required: true
    watchdog:
      description: The nodes whose last level is the device C(watchdog).
      type: list
      elements: str
      version_added: 0.2.0
EXAMPLES: |
  levels: "{{ fencing_primitives | pgha.cluster.fence_topology }}"
RETURN:
  _value:
    description: One dictionary per node, with the keys C(server) and C(levels), a list of lists of device names.
    type: list
    elements: dict

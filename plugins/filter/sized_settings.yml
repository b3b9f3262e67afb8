---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: sized_settings
  short_description: Size PostgreSQL's settings from the smallest node
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns the settings that a node already has, unless the cluster is new or sizing is requested.
  positional: when, new, memory, settings
  options:
    _input:
      description: What M(pgha.cluster.capacity_info) has read on each node.
      type: list
      elements: dict
      required: true
    when:
      description: The value of C(pgha_sizing).
      type: str
      required: true
    new:
      description: Whether the data is yet to be created.
      type: bool
      required: true
    memory:
      description: The value of C(pgha_memory).
      type: str
    settings:
      description: The user's settings, for C(max_connections).
      type: dict
EXAMPLES: |
  result: "{{ capacities | pgha.cluster.sized_settings('new', true) }}"
RETURN:
  _value:
    description: The settings by name.
    type: dict

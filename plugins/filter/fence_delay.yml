---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: fence_delay
  short_description: Return the fence delay that lets the primary win a fence race
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Adds up C(off_seconds) of the devices in each node's first fence level, and returns the largest sum.
  options:
    _input:
      description: The result of P(pgha.cluster.fence_primitives#filter).
      type: list
      elements: dict
      required: true
EXAMPLES: |
  seconds: "{{ fencing_primitives | pgha.cluster.fence_delay }}"
RETURN:
  _value:
    description: Seconds, at least 3.
    type: int

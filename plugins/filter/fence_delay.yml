---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: fence_delay
  short_description: How long a standby has to wait before it fences, so that the primary wins a fence race
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Adds up C(off_seconds) of the devices in each node's first fence level, and returns the largest sum.
  options:
    _input:
      description: What P(pgha.cluster.fence_primitives#filter) returned.
      type: list
      elements: dict
      required: true
EXAMPLES: |
  seconds: "{{ fencing_primitives | pgha.cluster.fence_delay }}"
RETURN:
  _value:
    description: Seconds, at least 3.
    type: int

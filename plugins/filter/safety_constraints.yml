---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: safety_constraints
  short_description: Return the Pacemaker constraints that the safety rules depend on
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Status reports drift if one of these is missing from the CIB or has been changed.
  positional: vips
  options:
    _input:
      description: How the data is replicated.
      type: str
      choices: [streaming, drbd]
      required: true
    vips:
      description: The kinds of VIP.
      type: list
      elements: str
      default: []
EXAMPLES: |
  constraints: "{{ 'streaming' | pgha.cluster.safety_constraints(['write']) }}"
RETURN:
  _value:
    description: One constraint per line, in crmsh syntax.
    type: str

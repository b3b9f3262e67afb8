---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: authorities
  short_description: Return the authorities of the hosts' own certificates
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Each is listed once.
  positional: names
  options:
    _input:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    names:
      description: The hosts.
      type: list
      elements: str
      required: true
EXAMPLES: |
  result: "{{ hostvars | pgha.cluster.authorities(groups['pgha_database']) }}"
RETURN:
  _value:
    description: PEM text.
    type: str

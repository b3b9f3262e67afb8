---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _has
  short_description: Ask whether a version has a behaviour
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Looks the behaviour up in the table of versions.
  positional: behaviour
  options:
    _input:
      description: A major version of PostgreSQL, or the numbers of the version of a tool.
      type: raw
    behaviour:
      description: Its name in the table.
      type: str

EXAMPLES: |
  - name: Ask whether a version has a behaviour
    ansible.builtin.debug:
      msg: "{{ '17' | pgha.cluster._has('FAILOVER_SLOTS') }}"

RETURN:
  _value:
    description: Whether the version has it.
    type: raw

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _ident_lines
  short_description: Serialise user name maps for pg_ident.conf
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
  options:
    _input:
      description: The value of C(postgresql_ident).
      type: raw

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ [{'map': 'staff', 'system_user': 'alice', 'user': 'shop'}] | pgha.cluster._ident_lines }}"

RETURN:
  _value:
    description: The lines.
    type: list

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _limit_lines
  short_description: Serialise the limits of PostgreSQL's processes
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
  options:
    _input:
      description: The value of C(postgresql_limits).
      type: raw

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ {'open_files': 65536} | pgha.cluster._limit_lines }}"

RETURN:
  _value:
    description: The lines for C(pam) and for C(systemd).
    type: dict

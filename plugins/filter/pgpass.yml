---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: pgpass
  short_description: Serialise passwords for .pgpass
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Escapes colons and backslashes. Fails for a password with a line break, and for a password hash.
  options:
    _input:
      description: Passwords by role.
      type: dict
      required: true
    variable:
      description: The name of the input in error messages.
      type: str
      default: password

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ {'app': 'a:b'} | pgha.cluster.pgpass }}"

RETURN:
  _value:
    description: One line for each role, valid for any host, port and database.
    type: str

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _user_maps
  short_description: Serialise user name maps for pg_ident.conf
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
  positional: socket_users
  options:
    _input:
      description: The value of C(postgresql_ident).
      type: raw
    socket_users:
      description: The value of C(postgresql_socket_users).
      type: list
      elements: dict
      required: true

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ [{'map': 'staff', 'system_user': 'alice', 'user': 'shop'}] | pgha.cluster._user_maps([]) }}"

RETURN:
  _value:
    description: The C(lines) of the input, and the C(socket_users) with their names quoted where needed.
    type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _layout_problems
  short_description: Check the arguments of the role postgresql
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Checks the directories and role names.
  positional: data, wal, roles
  options:
    _input:
      description: The major version, or empty.
      type: str
    data:
      description: The data directory.
      type: str
    wal:
      description: The WAL directory, or empty.
      type: str
    roles:
      description: The cluster's database roles.
      type: list
    prefix:
      description: The prefix of an own build, or empty.
      type: str

EXAMPLES: |
  - name: Check the arguments of the role postgresql
    ansible.builtin.debug:
      msg: "{{ '17' | pgha.cluster._layout_problems('/srv/main', '', []) }}"

RETURN:
  _value:
    description: Each problem as a sentence.
    type: raw

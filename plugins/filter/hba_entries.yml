---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: hba_entries
  short_description: Serialise entries for pg_hba.conf
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Joins lists of names, quotes names that need it, and writes one line for each address. Fails for an ambiguous entry.
  options:
    _input:
      description: Entries, as in C(postgresql_hba).
      type: raw
      required: true

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ [{'type': 'local', 'database': 'all', 'user': ['alice', 'bob']}] | pgha.cluster.hba_entries }}"

RETURN:
  _value:
    description: The lines for Unix sockets under C(local), and those for TCP under C(host).
    type: dict

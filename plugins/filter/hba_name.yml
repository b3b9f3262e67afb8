---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: hba_name
  short_description: Quote a name for pg_hba.conf or pg_ident.conf
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Adds double quotes where the name needs them.
  options:
    _input:
      description: The name of a role, a database or an operating system user.
      type: str
      required: true

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ 'backup operator' | pgha.cluster.hba_name }}"

RETURN:
  _value:
    description: The name as one token.
    type: str

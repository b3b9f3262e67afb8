---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: postgresql_conf
  short_description: Serialise settings for postgresql.conf
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Writes a list in the syntax that its setting takes, null as an empty string, and a string without its final line break.
  options:
    _input:
      description: Settings by name.
      type: dict
      required: true
    variable:
      description: The name of the input in error messages.
      type: str
      default: postgresql_settings

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ {'search_path': ['app', 'public']} | pgha.cluster.postgresql_conf }}"

RETURN:
  _value:
    description: One line for each setting, sorted by name.
    type: str

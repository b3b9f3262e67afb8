---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _for_version
  short_description: Name a package for another major version
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Replaces the major version of PostgreSQL in the name.
  positional: version
  options:
    _input:
      description: The name of a package.
      type: str
    version:
      description: The major version.
      type: str

EXAMPLES: |
  - name: Name a package for another major version
    ansible.builtin.debug:
      msg: "{{ 'postgresql-15-cron' | pgha.cluster._for_version('17') }}"

RETURN:
  _value:
    description: The name.
    type: raw

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _resolved
  short_description: Compute keys of the resolved configuration
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Reads the variables of the current host.
  positional: late
  options:
    _input:
      description: One key, a list of keys, or V(*) for all.
      type: raw
    late:
      description: The keys that must not be evaluated yet.
      type: list

EXAMPLES: |
  - name: Compute keys of the resolved configuration
    ansible.builtin.debug:
      msg: "{{ ['stack'] | pgha.cluster._resolved }}"

RETURN:
  _value:
    description: The value of the key, or the values by key.
    type: raw

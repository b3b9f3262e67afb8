---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: normalise
  short_description: Return the canonical form of a variable of this collection
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Reads booleans and numbers in strings, keywords in any case, addresses with a prefix length, dotted netmasks, and a scalar in
      place of a list. Null and a blank string give the variable's default, and so does a variable that is not set, unless it is required.
    - Fails for a variable that is set and refers to an undefined one. The name of a node is returned as the inventory spells it.
    - Fails for an invalid boolean or keyword. Other invalid values are returned unchanged; C(validate.yml) refuses them.
  positional: name
  options:
    _input:
      description: The value, from the inventory or the command line.
      type: raw
      required: true
    name:
      description: The name of the variable, without its prefix C(pgha_).
      type: str
      required: true

EXAMPLES: |
  - name: Show whether the firewall is enabled
    ansible.builtin.debug:
      msg: "{{ pgha_firewall | pgha.cluster.normalise('firewall') }}"

RETURN:
  _value:
    description: The canonical value.
    type: raw

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _with_known_ids
  short_description: Give the nodes their existing Corosync IDs
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Corosync cannot change the ID of a running node.
  positional: hostvars, stack
  options:
    _input:
      description: The C(nodes) of the topology.
      type: list
    hostvars:
      description: The variables of all hosts.
      type: dict
    stack:
      description: The stack.
      type: str

EXAMPLES: |
  - name: Give the nodes their existing Corosync IDs
    ansible.builtin.debug:
      msg: "{{ pgha_topology.nodes | pgha.cluster._with_known_ids(hostvars, 'pacemaker') }}"

RETURN:
  _value:
    description: The nodes.
    type: raw

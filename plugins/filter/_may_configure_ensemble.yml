---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _may_configure_ensemble
  short_description: Tell whether ZooKeeper may get a list of servers
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - The list must be the present one, except for the address of one existing server.
  positional: found
  options:
    _input:
      description: The wanted line of C(zoo.cfg) for each host, in the order of the server IDs.
      type: dict
    found:
      description: The lines that each host has now.
      type: dict

EXAMPLES: |
  - name: Check a new ensemble
    ansible.builtin.debug:
      msg: "{{ {'db1': 'server.1=192.0.2.11:2888:3888'} | pgha.cluster._may_configure_ensemble({'db1': []}) }}"

RETURN:
  _value:
    description: Whether no two quorums can form.
    type: bool

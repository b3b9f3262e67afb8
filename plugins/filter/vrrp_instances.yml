---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: vrrp_instances
  author: pgha.cluster contributors (@pgha)
  version_added: 0.1.0
  short_description: Return the VRRP instances that a node runs
  description:
    - Each of the two nodes runs one instance per VIP, one that its peer monitors, and one that monitors its peer.
  positional: _input, servers, addresses, virtual, first
  options:
    _input:
      description: The name of the node.
      type: str
      required: true
    servers:
      description: The names of both nodes, in the same order on each.
      type: list
      elements: str
      required: true
    addresses:
      description: Each node's address in the public network, by name.
      type: dict
      required: true
    virtual:
      description: The VIPs C(write) and C(read), each with C(address) and C(prefix).
      type: dict
      required: true
    first:
      description: The first of four router IDs that no other VRRP router in that network uses.
      type: int
      required: true

EXAMPLES: |
  - name: Show the VRRP instances of n1
    ansible.builtin.debug:
      msg: "{{ 'n1' | pgha.cluster.vrrp_instances(['n1', 'n2'], addresses, virtual, 51) }}"

RETURN:
  _value:
    description: The value for C(keepalived_instances) of the role pgha.cluster.keepalived.
    type: list
    elements: dict

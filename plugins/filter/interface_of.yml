---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: interface_of
  author: pgha.cluster contributors (@pgha)
  version_added: 0.1.0
  short_description: Return the interface of a host that has an address
  description:
    - Searches the IPv4 and IPv6 addresses in the host's facts.
  positional: address
  options:
    _input:
      description: The facts of the host.
      type: dict
      required: true
    address:
      description: An address of the host. The filter fails if no interface has it.
      type: str
      required: true

EXAMPLES: |
  - name: Show the interface of the public network
    ansible.builtin.debug:
      msg: "{{ ansible_facts | pgha.cluster.interface_of('10.0.0.11') }}"

RETURN:
  _value:
    description: Name of the interface.
    type: str

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: endpoint
  short_description: Join an address and a port
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - An IPv6 address gets brackets.
  positional: port
  options:
    _input:
      description: An IP address or a host name.
      type: str
      required: true
    port:
      description: The port.
      type: int
      required: true

EXAMPLES: |
  listen: "{{ '2001:db8::1' | pgha.cluster.endpoint(5432) }}"

RETURN:
  _value:
    description: The address, a colon and the port.
    type: str

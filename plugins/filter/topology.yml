---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: topology
  short_description: Derive what the roles need to know about all hosts of a cluster
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Derives the Corosync nodes and links, the peers, the VIPs with their prefix length, certificate names and fence devices.
  positional: networks, virtual_addresses, known
  options:
    _input:
      description: The result of P(pgha.cluster.servers#filter).
      type: list
      elements: dict
      required: true
    networks:
      description: The networks in CIDR form, by name.
      type: dict
      required: true
    virtual_addresses:
      description: The keys C(write), C(read) and C(replication), each with an address.
      type: dict
      required: true
    known:
      description: The existing Corosync node IDs, as P(pgha.cluster.node_ids#filter) returns them.
      type: dict
      default: {}
EXAMPLES: |
  topology: "{{ servers | pgha.cluster.topology(pgha_networks, pgha_virtual_addresses) }}"
RETURN:
  _value:
    description: One dictionary with the values that the stack roles pass to the base roles.
    type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: proxies
  short_description: Return which proxies run where
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Includes HAProxy where Pgpool-II or PgBouncer needs it.
  positional: variables
  options:
    _input:
      description: The result of P(pgha.cluster.topology#filter).
      type: dict
      required: true
    variables:
      description: The variables of a node.
      type: dict
      required: true
EXAMPLES: |
  result: "{{ pgha_topology | pgha.cluster.proxies(hostvars['n1']) }}"
RETURN:
  _value:
    description: The settings of each proxy, their hosts, addresses and VIP, and the way to the primary.
    type: dict

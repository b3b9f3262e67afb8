---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: proxy_access
  short_description: Apply postgresql_hba to the proxies
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - PostgreSQL sees the address of a proxy, so the proxy has to enforce the rules for its clients' addresses.
  positional: hostvars, topology, host
  options:
    _input:
      description: The result of P(pgha.cluster.proxies#filter).
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    topology:
      description: The result of P(pgha.cluster.topology#filter).
      type: dict
      required: true
    host:
      description: The proxy host whose client networks count. By default the first.
      type: str
      default: ""
EXAMPLES: |
  result: "{{ layout | pgha.cluster.proxy_access(hostvars, pgha_topology) }}"
RETURN:
  _value:
    description: The lists C(networks), C(haproxy_sources), C(pooler_lines), and C(bypasses) for the rules that cannot be enforced.
    type: dict

---
DOCUMENTATION:
  name: health_sources
  short_description: Return the addresses that may use the health endpoints
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - These are the cluster's hosts and VIPs, the poolers that are given by address, and further networks.
  positional: networks, poolers
  options:
    _input:
      description: The result of P(pgha.cluster.topology#filter).
      type: dict
      required: true
    networks:
      description: The client networks and the monitors.
      type: list
      elements: str
      required: true
    poolers:
      description: The normalised value of C(pgha_poolers).
      type: list
      elements: dict
EXAMPLES: |
  allowed: "{{ pgha_topology | pgha.cluster.health_sources(['192.0.2.0/24']) }}"
RETURN:
  _value:
    description: Addresses and networks.
    type: list
    elements: str

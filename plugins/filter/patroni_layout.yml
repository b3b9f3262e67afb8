---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: patroni_layout
  short_description: Return where Patroni and ZooKeeper listen
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Chooses the three hosts of the ZooKeeper ensemble, and each host's address in the public network.
  positional: topology
  options:
    _input:
      description: The normalized value of C(pgha_patroni).
      type: dict
      required: true
    topology:
      description: The value of C(pgha_topology).
      type: dict
      required: true

EXAMPLES: |
  ensemble: "{{ ({} | pgha.cluster.patroni_layout(pgha_topology)).zookeeper }}"

RETURN:
  _value:
    description: C(nodes) and C(zookeeper), each an address by name, and C(port), C(zookeeper_port) and C(ensemble_ports).
    type: dict

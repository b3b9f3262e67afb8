---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: patroni_settings
  short_description: Return Patroni's dynamic configuration
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Derives the keys that a deploy sets.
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
    mode:
      description: The value of C(pgha_replication_mode).
      type: str
      required: true
    tolerance:
      description: The failure tolerance in seconds.
      type: float
      required: true
    slots:
      description: Further replication slots that Patroni must not drop.
      type: list
      elements: str
      default: []
    rejoin:
      description: The value of C(pgha_rejoin).
      type: str
      required: true
    postgresql:
      description: The settings of PostgreSQL. Patroni takes some of them only from its dynamic configuration.
      type: dict
      required: true

EXAMPLES: |
  dynamic: "{{ {} | pgha.cluster.patroni_settings(pgha_topology, mode='sync', tolerance=5, rejoin='rewind', postgresql={}) }}"

RETURN:
  _value:
    description: The configuration, with Patroni's keys.
    type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: backup_layout
  short_description: Derive the configuration of pgBackRest for one host
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - The result is for the role C(pgha.cluster.pgbackrest).
  positional: topology, name, cluster, postgres
  options:
    _input:
      description: The normalised value of C(pgha_backup).
      type: dict
      required: true
    topology:
      description: The value of C(pgha_topology).
      type: dict
      required: true
    name:
      description: A database node, or the repository host.
      type: str
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    postgres:
      description: By node, its C(data_directory) and C(port).
      type: dict
      required: true
    streaming:
      description: Whether there are standbys to read from.
      type: bool
      default: true
EXAMPLES: |
  result: "{{ backup | pgha.cluster.backup_layout(pgha_topology, inventory_hostname, 'main', settings_by_node) }}"
RETURN:
  _value:
    description: The C(options) of pgBackRest, the C(schedules), and what the TLS server needs.
    type: dict

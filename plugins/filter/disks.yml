---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: disks
  short_description: Collect each node's report on its backing device
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Collects the results of M(pgha.cluster.drbd_device) for M(pgha.cluster.drbd_check), or those of
      M(pgha.cluster.shared_disk_info) for M(pgha.cluster.shared_disk_check).
  positional: names, variable
  options:
    _input:
      description: The variables of all hosts.
      type: dict
      required: true
    names:
      description: The names of the nodes.
      type: list
      elements: str
      required: true
    variable:
      description: The variable in which the module's result was registered.
      type: str
      required: true

EXAMPLES: |
  - name: Compare the disks
    pgha.cluster.drbd_check:
      servers: "{{ hostvars | pgha.cluster.disks(['n1', 'n2'], 'prepared') }}"

RETURN:
  _value:
    description: One entry per node, with C(name) and C(device), which is empty for a node without a result.
    type: list
    elements: dict

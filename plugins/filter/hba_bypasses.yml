---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: hba_bypasses
  short_description: Return the rules of postgresql_hba that a proxy cannot enforce
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - For the status. Unlike C(pgha_config.proxy_access) it returns nothing if a variable is invalid.
  positional: topology
  options:
    _input:
      description: The variables of all hosts.
      type: dict
      required: true
    topology:
      description: The value of C(pgha_topology).
      type: dict
      required: true
EXAMPLES: |
  result: "{{ hostvars | pgha.cluster.hba_bypasses(pgha_topology) }}"
RETURN:
  _value:
    description: A description of each.
    type: list

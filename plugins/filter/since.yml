---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: since
  short_description: Collect what has changed on each host since the last deploy
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Collects the results of M(pgha.cluster.deploy_record), for M(pgha.cluster.cluster_deploy_check).
  positional: names, variable
  options:
    _input:
      description: The variables of all hosts.
      type: dict
      required: true
    names:
      description: The names of the hosts.
      type: list
      elements: str
      required: true
    variable:
      description: The variable in which the module's result was registered.
      type: str
      required: true

EXAMPLES: |
  - name: Decide whether there is anything to do
    pgha.cluster.cluster_deploy_check:
      servers: "{{ hostvars | pgha.cluster.discovered(['n1', 'n2'], 'pacemaker') }}"
      actions: {n1: keep, n2: keep}
      since: "{{ hostvars | pgha.cluster.since(['n1', 'n2', 'v1'], 'compared') }}"

RETURN:
  _value:
    description: The list of changes by host name; V(none) for a host without a result.
    type: dict

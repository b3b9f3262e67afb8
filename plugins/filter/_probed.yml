---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _probed
  short_description: Collect the results of the preflight
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
    - Reads what the playbook has registered on each host.
  positional: layout
  options:
    _input:
      description: The variables of all hosts.
      type: dict
    layout:
      description: The topology.
      type: dict

EXAMPLES: |
  - name: Collect the results of the preflight
    ansible.builtin.debug:
      msg: "{{ hostvars | pgha.cluster._probed(pgha_topology) }}"

RETURN:
  _value:
    description: One entry for each host.
    type: raw

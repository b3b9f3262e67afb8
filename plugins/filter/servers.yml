---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: servers
  short_description: Collect the inventory variables of a cluster's hosts
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Collects the name, role, addresses, fence devices and some settings of each host from its variables, unchanged.
  positional: database, vote, leaving, proxy
  options:
    _input:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    database:
      description: The names of the nodes.
      type: list
      elements: str
      required: true
    vote:
      description: The names of the witnesses.
      type: list
      elements: str
    leaving:
      description: A node that is being removed. It is omitted from the result.
      type: str
      default: ""
    proxy:
      description: The names of the proxy hosts. They get the key C(proxy).
      type: list
      elements: str
      version_added: 0.2.0
    backup:
      description: The name of the repository host, as a list. It gets the key C(backup).
      type: list
      elements: str
      version_added: 0.2.0
EXAMPLES: |
  servers: "{{ hostvars | pgha.cluster.servers(groups['pgha_database'], groups['pgha_vote']) }}"
RETURN:
  _value:
    description: One dictionary per host, with the keys C(name), C(role), C(ansible_host), C(addresses), C(fence_devices), C(disk),
      C(corosync) and C(settings).
    type: list
    elements: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: lab_servers
  short_description: Derive the servers of a lab from an inventory
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Takes each server's addresses from C(pgha_addresses), and the address of its BMC from its first
      fence device, or from C(lab_bmc_address) for a server without one.
  positional: names
  options:
    _input:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    names:
      description: Names of the servers.
      type: list
      elements: str
      required: true
EXAMPLES: |
  lab_servers: "{{ hostvars | pgha.lab.lab_servers(['n1', 'n2', 'v1']) }}"
RETURN:
  _value:
    description: The value for C(lab_servers) of the role pgha.lab.lab.
    type: list
    elements: dict

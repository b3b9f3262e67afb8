---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: tls_names
  short_description: Return the further names for the certificate of a host
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Reads C(postgresql_tls_names), whose entries may lack the prefix C(DNS:) or C(IP:).
  options:
    _input:
      description: The inventory variables of the host.
      type: dict
      required: true
EXAMPLES: |
  result: "{{ hostvars[inventory_hostname] | pgha.cluster.tls_names }}"
RETURN:
  _value:
    description: Subject alternative names.
    type: list

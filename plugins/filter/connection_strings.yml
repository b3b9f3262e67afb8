---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: connection_strings
  short_description: Return the URIs with which clients connect
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - They verify the certificate and contain no password.
  positional: variables, ca_file
  options:
    _input:
      description: The value of C(pgha_config.proxies).
      type: dict
      required: true
    variables:
      description: The variables of a node.
      type: dict
      required: true
    ca_file:
      description: The path of the CA certificate.
      type: str
      required: true
EXAMPLES: |
  result: "{{ layout | pgha.cluster.connection_strings(hostvars['n1'], '/etc/ssl/db.crt') }}"
RETURN:
  _value:
    description: Lines of text.
    type: list

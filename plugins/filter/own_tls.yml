---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: own_tls
  short_description: Read and check a user's certificate
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Fails unless the key belongs to the certificate, and that is valid now and leads to a root in C(ca).
  options:
    _input:
      description: The value of C(pgha_tls).
      type: dict
      required: true
EXAMPLES: |
  result: "{{ pgha_tls | pgha.cluster.own_tls }}"
RETURN:
  _value:
    description: C(certificate), C(key) and C(ca) as PEM text; empty for an empty input.
    type: dict

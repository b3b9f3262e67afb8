---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: pool_passwd
  short_description: Return Pgpool-II's password file
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Encrypts the passwords as C(pg_enc) does.
  positional: secret
  options:
    _input:
      description: The password of each role.
      type: dict
      required: true
    secret:
      description: The content of Pgpool-II's key file.
      type: str
      required: true
EXAMPLES: |
  result: "{{ {'app': password} | pgha.cluster.pool_passwd(key) }}"
RETURN:
  _value:
    description: The content of the file.
    type: str

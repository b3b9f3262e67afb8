---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: poolers
  short_description: Return the PgBouncer instances that a switchover pauses
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Only those that the collection has installed.
  positional: password
  options:
    _input:
      description: The result of P(pgha.cluster.proxies#filter).
      type: dict
      required: true
    password:
      description: The password of the admin console.
      type: str
      required: true
EXAMPLES: |
  result: "{{ layout | pgha.cluster.poolers(password) }}"
RETURN:
  _value:
    description: The value for the option C(poolers) of the modules that switch over.
    type: list

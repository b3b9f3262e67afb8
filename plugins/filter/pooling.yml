---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: pooling
  short_description: Choose the pool mode of PgBouncer
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - A cluster keeps its mode. A new one gets transaction mode only if every PgBouncer tracks prepared statements.
  positional: settings
  options:
    _input:
      description: What M(pgha.cluster.proxy_info) returns for PgBouncer on each host.
      type: list
      required: true
    settings:
      description: The user's settings.
      type: dict
      required: true
EXAMPLES: |
  result: "{{ installed | pgha.cluster.pooling({}) }}"
RETURN:
  _value:
    description: C(settings) for C(pgbouncer.ini), and a C(warning), which may be empty.
    type: dict

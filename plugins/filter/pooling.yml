---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: pooling
  short_description: Choose the pool mode of PgBouncer
  version_added: 0.3.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - The default is session mode. A cluster in another mode keeps it until the settings choose one.
  positional: settings
  options:
    _input:
      description: What C(proxy.installed.read_deployed) returns for PgBouncer on each host.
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
    description: C(settings) for C(pgbouncer.ini), a C(warning), and the C(refusal) of a deploy. Both may be empty.
    type: dict

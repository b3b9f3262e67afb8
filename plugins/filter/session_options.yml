---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: session_options
  short_description: Return the PGOPTIONS that pin the settings of the cluster's own sessions
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns startup options that override timeouts, the isolation level, C(search_path) and similar settings, wherever those were set.
  options:
    _input:
      description: The major version of PostgreSQL. Empty for options that every supported version accepts.
      type: str
      required: true

EXAMPLES: |
  - name: Write a checkpoint, whatever statement_timeout is
    ansible.builtin.command: psql -X -c CHECKPOINT
    environment:
      PGOPTIONS: "{{ '17' | pgha.cluster.session_options }}"

RETURN:
  _value:
    description: The value for C(PGOPTIONS). It contains no single quote.
    type: str

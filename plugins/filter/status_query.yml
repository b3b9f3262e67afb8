---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: status_query
  short_description: Select a value from the status JSON
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Applies a JMESPath expression to the report of M(pgha.cluster.cluster_status).
    - Fails if the expression begins with a key that the report does not have.
  requirements:
    - jmespath on the controller
  positional: expression
  options:
    _input:
      description: The report.
      type: dict
      required: true
    expression:
      description: The JMESPath expression.
      type: str
      required: true
EXAMPLES: |
  primary: "{{ pgha_status.report | pgha.cluster.status_query('primary') }}"
RETURN:
  _value:
    description: A selected string as it is, and any other value as JSON on one line.
    type: str

---
minor_changes:
  - status - ``pgha_status_query`` selects a value from the status JSON with a JMESPath expression.

---
minor_changes:
  - pgha-observer - a hanging disk, query or cluster manager no longer delays the alerts. It and ``pgha-health`` use less CPU on an idle node.

---
minor_changes:
  - self_test - a new playbook tests the collection on your platform. It runs the preflight, a deploy, the drill and the check of the data on empty hosts, and
    writes one report without secrets.

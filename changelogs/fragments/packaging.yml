---
minor_changes:
  - The controller's Python requirements are declared in ``meta/requirements.txt`` and ``meta/execution-environment.yml``.
breaking_changes:
  - The collection declares ansible-core 2.19, the version that it is tested with.

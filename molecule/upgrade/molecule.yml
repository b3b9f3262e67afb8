---
# SPDX-License-Identifier: GPL-3.0-or-later
# An upgrade under load from the release of format 1. PGHA_STACK chooses the stack, as `make molecule-upgrade STACK=vote` does.
# There is no converge step: the test deploys both releases itself.
scenario:
  test_sequence:
    - create
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
  options:
    v: true

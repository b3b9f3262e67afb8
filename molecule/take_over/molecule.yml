---
# SPDX-License-Identifier: GPL-3.0-or-later
# Taking over a primary and a standby that were set up by hand. PGHA_STACK selects a streaming stack, as in
# `make molecule-take_over STACK=keepalived`. There is no converge step: the tests need a bare lab and deploy themselves.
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

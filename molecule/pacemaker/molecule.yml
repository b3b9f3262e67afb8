---
# SPDX-License-Identifier: GPL-3.0-or-later
# The pacemaker stack: interrupted deploys, a complete deploy, idempotence, operations and every fault
# (PGHA_FAULTS=short: the most important ones). PGHA_RELEASE selects Debian 12 or 13.
scenario:
  test_sequence:
    - create
    - verify ../tests
    - converge
    - idempotence
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    PGHA_STACK: pacemaker
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

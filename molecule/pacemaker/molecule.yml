---
# SPDX-License-Identifier: GPL-3.0-or-later
# The pacemaker stack on lab servers: deploys that die in the middle, the deploy that completes, a second one that changes
# nothing, behaviour, then every fault (PGHA_FAULTS=short: the most telling ones). PGHA_RELEASE chooses Debian 12 or 13.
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
    # Not under options: molecule hands numbers on as numbers there, and fails over them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

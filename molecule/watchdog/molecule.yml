---
# SPDX-License-Identifier: GPL-3.0-or-later
# Watchdog fencing with softdog, on nodes with their own kernels. With PGHA_STACK=watchdog it is added to a running pacemaker
# cluster, behind the BMCs. With PGHA_STACK=drbd it is the only fencing from the start. The first test deploys.
scenario:
  test_sequence:
    - create
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    # An SSH login takes two seconds under User-mode Linux.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=3 --durations=15
  options:
    v: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
# What people do to a cluster of the stack drbd, and what strikes it rarely: deploys that are refused or die in the middle, settings,
# restarts, comparisons, other disks, a new machine, one fault during another. PGHA_STACK=drbd has to be set for it, as
# `make molecule-drbd_operations` does.
scenario:
  test_sequence:
    - create
    - verify ../tests
    - converge
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    PGHA_STACK: drbd
    # A login takes such a kernel two seconds.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: molecule hands numbers on as numbers there, and fails over them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

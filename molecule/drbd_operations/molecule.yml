---
# SPDX-License-Identifier: GPL-3.0-or-later
# Operations and rare faults on the drbd stack: refused and interrupted deploys, settings, restarts, verification, replaced
# disks and nodes, and double faults. Needs PGHA_STACK=drbd, which `make molecule-drbd_operations` sets.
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
    # An SSH login takes two seconds under User-mode Linux.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

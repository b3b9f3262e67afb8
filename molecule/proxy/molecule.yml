---
# SPDX-License-Identifier: GPL-3.0-or-later
# Three nodes on one network behind HAProxy, PgBouncer and Pgpool-II: databases, certificates, rotation and faults.
# Needs PGHA_STACK=proxy, which `make molecule-proxy` sets.
scenario:
  test_sequence:
    - create
    - converge
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

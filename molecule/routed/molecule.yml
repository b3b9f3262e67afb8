---
# SPDX-License-Identifier: GPL-3.0-or-later
# The vote stack without VIPs, across routed subnets.
# Needs PGHA_STACK=routed, which `make molecule-routed` sets.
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

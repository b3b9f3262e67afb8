---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster with the default settings that is left alone: health endpoints, alerts, metrics, the automatic rejoin, and the drill.
# PGHA_STACK chooses the stack, as `make molecule-unattended STACK=vote` does.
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

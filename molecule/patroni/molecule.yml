---
# SPDX-License-Identifier: GPL-3.0-or-later
# The patroni stack. Needs PGHA_STACK=patroni, which `make molecule-patroni` sets, because the default scenario takes the
# inventory of the lab from it.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_patroni
        - --extra-vars=lab_name=${PGHA_LAB:-molecule}
        - --extra-vars=lab_prefix=${PGHA_PREFIX:-10.86}
        - --extra-vars=lab_release=${PGHA_RELEASE:-bookworm}
scenario:
  test_sequence:
    - create
    - converge
    - idempotence
    - verify ../tests
    - destroy
verifier:
  name: testinfra
  env:
    PGHA_STACK: patroni
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

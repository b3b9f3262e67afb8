---
# SPDX-License-Identifier: GPL-3.0-or-later
# The drbd stack on an iSCSI disk with persistent reservations: deploy, idempotence, and fencing by reservation of a node
# that cannot be powered off. Needs PGHA_STACK=san, the name of the inventory, which `make molecule-san` sets.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_san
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
    PGHA_STACK: san
    # An SSH login takes two seconds under User-mode Linux.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The drbd stack on two nodes with their own kernels: deploy, idempotence, switchovers and faults under load, disk errors,
# resyncs and split brain. The rest is in drbd_operations. Needs PGHA_STACK=drbd, which `make molecule-drbd` sets.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_drbd
        - --extra-vars=lab_name=${PGHA_LAB:-molecule}
        - --extra-vars=lab_prefix=${PGHA_PREFIX:-10.86}
        - --extra-vars=lab_release=${PGHA_RELEASE:-bookworm}
        - --extra-vars=lab_shares=${PGHA_SHARES:-8192}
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
    PGHA_STACK: drbd
    # An SSH login takes two seconds under User-mode Linux.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

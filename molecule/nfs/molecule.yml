---
# SPDX-License-Identifier: GPL-3.0-or-later
# An NFS server on the drbd stack. Needs PGHA_STACK=nfs, which `make molecule-nfs` sets, because the default scenario takes the
# inventory of the lab from it.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_nfs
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
    PGHA_STACK: nfs
    # An SSH login takes two seconds under User-mode Linux.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

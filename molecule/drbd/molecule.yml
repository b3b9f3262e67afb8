---
# SPDX-License-Identifier: GPL-3.0-or-later
# The drbd stack on two lab servers with kernels of their own: a deploy, a second one that changes nothing, switchovers and
# faults under load, and what only a disk can have: one that fails, one that is still catching up, two that have parted.
# The rest is in drbd_operations. PGHA_STACK=drbd has to be set for it, as `make molecule-drbd` does.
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
    # A login takes such a kernel two seconds.
    PGHA_TEST_PATIENCE: "3"
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: molecule hands numbers on as numbers there, and fails over them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The drbd stack with a web server in PostgreSQL's place, which has pages before: a deploy that is refused, one that ends, a
# second one that changes nothing, and the service moves with what it serves. PGHA_STACK=drbd has to be set for it, as
# `make molecule-web` does.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_drbd
        - --extra-vars=lab_name=${PGHA_LAB:-molecule}
        - --extra-vars=lab_prefix=${PGHA_PREFIX:-10.86}
        - --extra-vars=lab_release=${PGHA_RELEASE:-bookworm}
scenario:
  test_sequence:
    - create
    - verify ../tests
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

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The vote stack on lab servers: the tests of every stack, those of the stacks with the failover agent, and a vote host that
# is down, slow or cut off. The deploy logs in as a user with sudo, the tests as root. PGHA_STACK=vote has to be set for it, as
# `make molecule-vote` does: the scenario that makes and destroys labs takes the inventory from there.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_vote
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/molecule/vote/inventory/login.yml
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
    PGHA_STACK: vote
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: molecule hands numbers on as numbers there, and fails over them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

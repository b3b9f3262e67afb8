---
# SPDX-License-Identifier: GPL-3.0-or-later
# The upgrade from PostgreSQL 15 to 17, and logical failover slots on 17. Needs Debian 13.
# PGHA_STACK chooses the stack, as `make molecule-major_upgrade STACK=vote` does.
scenario:
  test_sequence:
    - create
    - converge
    - verify ../tests
    - destroy
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_${PGHA_STACK:-pacemaker}
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/demo/backup.yml
        - --extra-vars=lab_name=${PGHA_LAB:-molecule}
        - --extra-vars=lab_prefix=${PGHA_PREFIX:-10.86}
        - --extra-vars=lab_release=${PGHA_RELEASE:-trixie}
        - --extra-vars=lab_shares=${PGHA_SHARES:-8192}
        - --extra-vars=lab_disk_megabytes=1024
verifier:
  name: testinfra
  env:
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/.collections
    # Not under options: Molecule passes numbers on unconverted there and then fails on them.
    PYTEST_ADDOPTS: --maxfail=6 --durations=15
  options:
    v: true

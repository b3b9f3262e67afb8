---
# SPDX-License-Identifier: GPL-3.0-or-later
# Settings for all scenarios. Each deploys the lab inventory of its name. PGHA_RELEASE selects the Debian release.
prerun: false
driver:
  name: default
scenario:
  test_sequence: [destroy, create, converge, idempotence, verify, destroy]
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_${MOLECULE_SCENARIO_NAME}
        - --extra-vars=lab_name=molecule
        - --extra-vars=lab_prefix=10.86
        - --extra-vars=lab_release=${PGHA_RELEASE:-bookworm}
  playbooks:
    create: ../shared/create.yml
    converge: ../shared/converge.yml
    destroy: ../shared/destroy.yml
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    # Molecule parses this callback's output in the idempotence step.
    ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default
verifier:
  name: testinfra
  directory: ../tests

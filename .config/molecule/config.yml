---
# SPDX-License-Identifier: GPL-3.0-or-later
# Settings for all scenarios. Each uses a shipped lab inventory, selected by PGHA_STACK. PGHA_LAB, PGHA_PREFIX and
# PGHA_RELEASE select the lab, so that several runs can exist side by side.
prerun: false
shared_state: true
driver:
  name: default
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab_${PGHA_STACK:-pacemaker}
        - --extra-vars=lab_name=${PGHA_LAB:-molecule}
        - --extra-vars=lab_prefix=${PGHA_PREFIX:-10.86}
        - --extra-vars=lab_release=${PGHA_RELEASE:-bookworm}
        - --extra-vars=lab_shares=${PGHA_SHARES:-8192}
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    # Molecule parses this callback's output in the idempotence step.
    ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default

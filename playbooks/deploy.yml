---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates, completes or changes the cluster that the inventory describes. A second run changes nothing, and an interrupted
# run can be repeated. Existing data is moved aside, and only the operator deletes that copy. A change that makes the cluster
# manager restart PostgreSQL, or another service on the cluster's disk, is refused without pgha_accept=restart.
#
# It runs only the phases whose variables or files have changed since the last deploy; pgha_thorough=true runs all.
#
#   ansible-playbook -i <inventory> playbooks/deploy.yml [--check --diff] [-e pgha_accept=restart] [-e pgha_thorough=true]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  vars:
    __pgha_is_deploy: true

- name: Set up the hosts
  ansible.builtin.import_playbook: set_up.yml

- name: Follow the source of a logical move
  ansible.builtin.import_playbook: private/_move.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Show how to connect
  ansible.builtin.import_playbook: private/_connect.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Planned switchover: promotes a standby and makes the old primary a standby. Clients see one short pause; no commit is lost.
#
#   ansible-playbook -i <inventory> playbooks/switchover.yml [-e pgha_target=n2] [-e pgha_accept=long_transaction]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Switch over
  ansible.builtin.import_playbook: private/_switchover.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

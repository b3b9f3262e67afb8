---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: asks for the name of the cluster.
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Ask for confirmation
  ansible.builtin.import_playbook: private/_confirm.yml

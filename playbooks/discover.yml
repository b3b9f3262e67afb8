---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: reads the state of each database node.
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

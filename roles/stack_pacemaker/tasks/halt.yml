---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, for a restore. Without pgha-data, Pacemaker does not start PostgreSQL on a node (S2).
- name: Wait for an automatic rejoin, and prevent another
  pgha.cluster.rejoin_hold:

- name: Read the current primary
  pgha.cluster.crm_info:
  register: __stack_pacemaker_current

# In this order, so that none is promoted.
- name: Stop the standbys
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"
  when: inventory_hostname not in __stack_pacemaker_current.promoted

- name: Stop the primary
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"
  when: inventory_hostname in __stack_pacemaker_current.promoted

- name: Clear the lock, ban and failures of the old data
  ansible.builtin.import_tasks: clear_lock_and_ban.yml

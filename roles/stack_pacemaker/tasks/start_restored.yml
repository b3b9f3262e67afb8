---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes, after `halt`. `pgha_restored` is true on the one with the restored data.
- name: Read the current primary
  pgha.cluster.crm_info:
  register: __stack_pacemaker_restored

- name: Promote the node
  ansible.builtin.include_tasks: failover.yml
  vars:
    __stack_pacemaker_recovered: true
  when: pgha_restored and inventory_hostname not in __stack_pacemaker_restored.promoted

---
# SPDX-License-Identifier: GPL-3.0-or-later
# A failover may have promoted this node since the preconditions were checked. Stopping it would then interrupt writes.
- name: Read the current primary
  pgha.cluster.crm_info:
  register: __stack_pacemaker_current

- name: Check that the node is not the primary
  ansible.builtin.assert:
    that: inventory_hostname not in __stack_pacemaker_current.promoted
    fail_msg: "{{ inventory_hostname }} has been promoted in the meantime. Nothing was changed on it. Run this playbook again."
    quiet: true

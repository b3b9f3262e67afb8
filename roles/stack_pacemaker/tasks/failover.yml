---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. The resource agent does not start a primary that was not shut down cleanly, because
# another node may have been promoted since. The preconditions have ruled that out.
#
# A standby with all commits may have been promoted after that check, and the commits that it has acknowledged must not be lost.
- name: Read the current primary
  pgha.cluster.crm_info:
  register: __stack_pacemaker_current

- name: Check that there is still no primary
  ansible.builtin.assert:
    that: __stack_pacemaker_current.promoted | length == 0
    fail_msg: "{{ __stack_pacemaker_current.promoted | join(', ') }} has been promoted in the meantime, so no failover is needed."

# From here on, no other node can be promoted.
- name: Mark the node's data as the latest, overriding the CIB of any lost node
  pgha.cluster.crm_force_promote:
    node: "{{ inventory_hostname }}"

# A failover cannot wait for a deploy, and the constraints of release 0.2.0 require this attribute.
- name: Mark the node's CIB as current
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-current: "yes"
    lifetime: reboot
    wait: 0

- name: Complete crash recovery
  ansible.builtin.include_tasks: recover.yml
  when: __stack_pacemaker_recovered is not defined and stack_pacemaker_discovered.postgres.role in ['stopped', 'not answering']

- name: Allow Pacemaker to start PostgreSQL
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data: ready
    wait: 0

- name: Clear the resource failures
  pgha.cluster.crm_resource:
    name: postgresql
    node: "{{ inventory_hostname }}"
    state: cleaned
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Wait until the node is promoted
  pgha.cluster.crm_resource:
    name: postgresql
    state: promoted
    wait: "{{ stack_pacemaker_wait_seconds }}"
  register: __stack_pacemaker_promoted
  failed_when: __stack_pacemaker_promoted is failed or __stack_pacemaker_promoted.nodes != [inventory_hostname]
  when: not ansible_check_mode

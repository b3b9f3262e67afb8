---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets the node attributes.
#
# The fencing check compares pgha-hardware with the identity that the BMC reports, even while the node is down. No constraint uses
# it, so there is no transition to wait for.
- name: Record the hardware identity
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-hardware: "{{ __stack_drbd_hardware }}"
    wait: 0
  when: __stack_drbd_hardware not in ['', __stack_drbd_attributes['pgha-hardware'] | default('')]

- name: Mark the node's data as ready
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data: ready
    wait: "{{ stack_drbd_wait_seconds }}"
  when: __stack_drbd_attributes['pgha-data'] | default('') != 'ready'

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on `pgha_switchover.primary` and `.target`, after the preconditions. Both sides complete even if the controller is lost.
- name: Prepare the target
  pgha.cluster._node:
    call: control.tasks.take_over
    with:
      order: &order
        primary: "{{ pgha_switchover.primary }}"
        target: "{{ pgha_switchover.target }}"
        poolers: "{{ pgha_config.all_poolers }}"
        vips: "{{ pgha_topology.virtual }}"
      limits: "{{ pgha_limits }}"
  when: inventory_hostname == pgha_switchover.target

- name: Switch over
  block:
    - name: Hand over the primary role
      pgha.cluster._node:
        call: control.tasks.hand_over
        with: {order: *order, limits: "{{ pgha_limits }}"}
      register: __pgha_handed_over
      when: inventory_hostname == pgha_switchover.primary
  always:
    - name: Wait for the target
      pgha.cluster._node:
        call: control.tasks.take_over
        with: {order: *order, limits: "{{ pgha_limits }}", ended: true}
      register: __pgha_taken_over
      when: inventory_hostname == pgha_switchover.target

- name: Show the duration of each phase
  ansible.builtin.debug:
    msg: "{{ __pgha_phases }}"
  vars:
    __pgha_phases: "{{ __pgha_handed_over.lines | default(__pgha_taken_over.lines) | default([]) }}"
  when: __pgha_phases | length > 0

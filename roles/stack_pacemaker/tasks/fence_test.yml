---
# SPDX-License-Identifier: GPL-3.0-or-later
# Really powers off the standby `pgha_fence_test`, from this server, and sees it come back. Needs the facts of `observe`.
#
# A fenced server leaves the cluster even when the device switched off another one: it is told that it was fenced. Only
# that its system has started anew proves that the device is its own.
- name: Note when the system of the standby has started
  ansible.builtin.command:
    argv: &started [systemctl, show, --property=UserspaceTimestamp, --property=UserspaceTimestampMonotonic]
  delegate_to: "{{ __stack_pacemaker_input_fence_test }}"
  register: __stack_pacemaker_started_before
  changed_when: false
  check_mode: false

- name: Power the standby off and on, and wait until it is a member again
  pgha.cluster.fence_check:
    devices: "{{ fencing_primitives }}"
    self: "{{ inventory_hostname }}"
    test: "{{ __stack_pacemaker_input_fence_test }}"
    unproven: "{{ __stack_pacemaker_input_fence_test_unproven }}"
  register: __stack_pacemaker_tested

- name: Wait until the standby answers
  ansible.builtin.wait_for_connection:
    timeout: "{{ stack_pacemaker_wait_seconds }}"
  delegate_to: "{{ __stack_pacemaker_input_fence_test }}"

- name: See when the system of the standby has started now
  ansible.builtin.command:
    argv: *started
  delegate_to: "{{ __stack_pacemaker_input_fence_test }}"
  register: __stack_pacemaker_started_after
  changed_when: false
  check_mode: false

- name: Refuse a test in which another server was powered off
  ansible.builtin.assert:
    that: __stack_pacemaker_started_before.stdout != __stack_pacemaker_started_after.stdout
    success_msg: "{{ __stack_pacemaker_input_fence_test }} was powered off by its own device and is back."
    fail_msg: >-
      The cluster believes that {{ __stack_pacemaker_input_fence_test }} was powered off, and it has run all the time: its device switches
      something else. Correct pgha_fence_devices of {{ __stack_pacemaker_input_fence_test }} now; until then a failover may make two
      primaries.
  when: not ansible_check_mode

- name: Record by which device it was powered off
  pgha.cluster.crm_node:
    name: "{{ __stack_pacemaker_input_fence_test }}"
    attributes:
      pgha-fence-tested: "{{ __stack_pacemaker_tested.fencing[__stack_pacemaker_input_fence_test].fingerprint }}"
  when: __stack_pacemaker_tested.fencing[__stack_pacemaker_input_fence_test].fingerprint | length > 0

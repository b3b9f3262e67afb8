---
# SPDX-License-Identifier: GPL-3.0-or-later
# Power-cycles the standby `pgha_fence_test` from this node and waits until it rejoins. Needs the facts of `observe`. pgha-agent may fence it a
# second time, which is harmless.
#
# A node that is told it was fenced leaves the cluster even if the device switched off another machine. Only a new boot time proves
# that the device belongs to it.
- name: Read the boot time of the standby
  ansible.builtin.command:
    argv: &started [systemctl, show, --property=UserspaceTimestamp, --property=UserspaceTimestampMonotonic]
  delegate_to: "{{ pgha_config.fence_test }}"
  register: __pgha_started_before
  changed_when: false
  check_mode: false

- name: Power-cycle the standby and wait until it rejoins
  pgha.cluster.fence_check:
    devices: "{{ fencing_primitives }}"
    self: "{{ inventory_hostname }}"
    manager: "{{ pgha_config.capabilities.manager }}"
    test: "{{ pgha_config.fence_test }}"
    unproven: "{{ pgha_config.fence_test_unproven }}"
  register: __pgha_tested

- name: Wait until the standby is reachable
  ansible.builtin.wait_for_connection:
    timeout: "{{ pgha_limits.wait_seconds or 300 }}"
  delegate_to: "{{ pgha_config.fence_test }}"

- name: Read the boot time of the standby again
  ansible.builtin.command:
    argv: *started
  delegate_to: "{{ pgha_config.fence_test }}"
  register: __pgha_started_after
  changed_when: false
  check_mode: false

- name: Check that the standby was rebooted
  ansible.builtin.assert:
    that: __pgha_started_before.stdout != __pgha_started_after.stdout
    quiet: true
    fail_msg: >-
      The fence device reported {{ pgha_config.fence_test }} as off, but the node did not reboot: the device controls another
      machine. Correct pgha_fence_devices of {{ pgha_config.fence_test }} now. Until then, a failover can create two primaries.
  when: not ansible_check_mode

- name: Record the tested fence device
  vars:
    # A node that has only a watchdog has none.
    __pgha_fingerprint: "{{ __pgha_tested.fencing[pgha_config.fence_test].fingerprint | default('') }}"
  when: __pgha_fingerprint | length > 0
  block:
    - name: Record it in the CIB
      pgha.cluster.crm_node:
        name: "{{ pgha_config.fence_test }}"
        attributes: {pgha-fence-tested: "{{ __pgha_fingerprint }}"}
      when: not pgha_config.capabilities.agent

    - name: Record it for pgha-agent
      pgha.cluster._node:
        call: agent.control.deploy.note
        with:
          name: "{{ pgha_config.fence_test }}"
          attributes: {pgha-fence-tested: "{{ __pgha_fingerprint }}"}
      when: pgha_config.capabilities.agent

- name: Show the result of the fence test
  ansible.builtin.debug:
    msg:
      - "{{ pgha_config.fence_test }} was power-cycled by its fence device and has rejoined."
  when: not ansible_check_mode

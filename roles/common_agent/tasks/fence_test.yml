---
# SPDX-License-Identifier: GPL-3.0-or-later
# Power-cycles the standby `pgha_fence_test` from this node and waits until it rejoins. Needs the facts of `observe`.
#
# A node also drops out when its agent is silent for another reason, so only a new boot time proves that the device belongs to it.
# The local pgha-agent may fence the silent standby a second time, which is harmless.
- name: Read the boot time of the standby
  ansible.builtin.command:
    argv: &started [systemctl, show, --property=UserspaceTimestamp, --property=UserspaceTimestampMonotonic]
  delegate_to: "{{ pgha_config.fence_test }}"
  register: __common_agent_started_before
  changed_when: false
  check_mode: false

- name: Power-cycle the standby and wait until it rejoins
  pgha.cluster.fence_check:
    devices: "{{ fencing_primitives }}"
    self: "{{ inventory_hostname }}"
    manager: agent
    test: "{{ pgha_config.fence_test }}"
    unproven: "{{ pgha_config.fence_test_unproven }}"
  register: __common_agent_tested

- name: Wait until the standby is reachable
  ansible.builtin.wait_for_connection:
    timeout: "{{ __common_agent_wait_seconds }}"
  delegate_to: "{{ pgha_config.fence_test }}"

- name: Read the boot time of the standby again
  ansible.builtin.command:
    argv: *started
  delegate_to: "{{ pgha_config.fence_test }}"
  register: __common_agent_started_after
  changed_when: false
  check_mode: false

- name: Check that the standby was rebooted
  ansible.builtin.assert:
    that: __common_agent_started_before.stdout != __common_agent_started_after.stdout
    quiet: true
    fail_msg: >-
      The fence device reported {{ pgha_config.fence_test }} as off, but the node did not reboot: the device controls another
      machine. Correct pgha_fence_devices of {{ pgha_config.fence_test }} now. Until then, a failover can create two primaries.
  when: not ansible_check_mode

- name: Record the tested fence device
  pgha.cluster._node:
    call: agent.control.deploy.note
    with:
      name: "{{ pgha_config.fence_test }}"
      attributes:
        pgha-fence-tested: "{{ __common_agent_tested.fencing[pgha_config.fence_test].fingerprint }}"
  when: __common_agent_tested.fencing[pgha_config.fence_test].fingerprint | length > 0

- name: Show the result of the fence test
  ansible.builtin.debug:
    msg:
      - "{{ pgha_config.fence_test }} was power-cycled by its fence device and has rejoined."
  when: not ansible_check_mode

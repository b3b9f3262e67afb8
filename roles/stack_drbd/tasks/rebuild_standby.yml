---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions, and never with a shared disk. It does not resolve a split brain: the operator must
# choose the victim.
- name: Connect DRBD
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: connected
    wait: "{{ stack_drbd_wait_seconds }}"

# A full resynchronization includes them, and cannot start while they are being copied.
- name: Copy the blocks that a verification found to differ
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: repaired
    wait: "{{ stack_drbd_wait_seconds }}"
  when: pgha_config.rebuild != 'clone'

- name: Resynchronize the entire disk, if requested
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: invalidated
    wait: "{{ stack_drbd_wait_seconds }}"
  when: pgha_config.rebuild == 'clone'

- name: Wait for the resynchronization
  ansible.builtin.import_tasks: wait_for_sync.yml

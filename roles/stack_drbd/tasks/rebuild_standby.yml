---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server, judged before; never one of two that share a disk. A disk that parted in a split brain is not rebuilt here: a
# person chooses whose writes go.
- name: Connect the disk
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: connected
    wait: "{{ stack_drbd_wait_seconds }}"

# A copy of all has them, too, and does not begin while they are being copied.
- name: Copy the blocks that a verification found to differ
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: repaired
    wait: "{{ stack_drbd_wait_seconds }}"
  when: __stack_drbd_input_rebuild != 'clone'

- name: Copy all of the other server's disk, if that is wanted
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: invalidated
    wait: "{{ stack_drbd_wait_seconds }}"
  when: __stack_drbd_input_rebuild == 'clone'

- name: Wait until it has every commit
  ansible.builtin.include_tasks: followed.yml

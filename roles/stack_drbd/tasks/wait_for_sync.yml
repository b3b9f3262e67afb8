---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait until the disk is synchronized
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: synchronized
    wait: "{{ stack_drbd_sync_seconds }}"
  when: not ansible_check_mode

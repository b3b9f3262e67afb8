---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Fence the standby and wait until it rejoins
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: fence_test
  vars:
    __common_pacemaker_wait_seconds: "{{ stack_drbd_wait_seconds }}"

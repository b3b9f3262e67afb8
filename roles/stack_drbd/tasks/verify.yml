---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the DRBD primary, after the preconditions. If the controller is lost, DRBD continues and the status shows the result.
- name: Compare every block with the peer's disk
  pgha.cluster.drbd_verify:
    resource: "{{ __stack_drbd_resource }}"
    wait: "{{ stack_drbd_sync_seconds }}"
  register: stack_drbd_compared

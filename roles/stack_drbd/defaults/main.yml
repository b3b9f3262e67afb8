---
# SPDX-License-Identifier: GPL-3.0-or-later
stack_drbd_mount_options: noatime
stack_drbd_overwrite_signature: ""
stack_drbd_wait_seconds: 300
stack_drbd_sync_seconds: 604800
stack_drbd_failure_timeout_seconds: 300
stack_drbd_copies_directory: /var/lib/pgha-copies
stack_drbd_timeouts: "{{ none | pgha.cluster.timeouts(stack='drbd') }}"

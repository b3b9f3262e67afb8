---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL on a DRBD device or a shared disk, managed by Corosync and Pacemaker
    description:
      - Combines the base roles into a cluster. Playbooks include it with C(tasks_from) set to an operation. It reads the
        C(pgha_*) variables of the inventory.
    options:
      stack_drbd_mount_options:
        type: str
        default: noatime
        description: Mount options of the file system.
      stack_drbd_overwrite_signature:
        type: str
        default: ""
        description: >-
          The one signature type, as C(wipefs) names it, that may be overwritten on a shared disk. Empty for none. For DRBD, use
          C(drbd_overwrite_signature).
      stack_drbd_wait_seconds:
        type: int
        default: 300
        description: Seconds to wait for the cluster to settle after a change.
      stack_drbd_sync_seconds:
        type: int
        default: 604800
        description: Seconds that a playbook waits for a resynchronization or an online verification.
      stack_drbd_failure_timeout_seconds:
        type: int
        default: 300
        description: Seconds after which a resource failure expires.
      stack_drbd_copies_directory:
        type: path
        default: /var/lib/pgha-copies
        description: Directory in which the victim of a split brain saves an image of its disk.
      stack_drbd_timeouts:
        description: The result of P(pgha.cluster.timeouts#filter). The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

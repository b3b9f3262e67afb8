---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL on one disk that moves, under corosync and pacemaker
    description:
      - Joins the base roles into one cluster. Playbooks include it with C(tasks_from) set to a verb and give it the
        cluster's own variables (C(pgha_*), see the README).
    options:
      stack_drbd_mount_options:
        type: str
        default: noatime
        description: How the file system is mounted.
      stack_drbd_overwrite_signature:
        type: str
        default: ""
        description: >-
          The one type of signature, as C(wipefs) names it, that may be overwritten on a disk that both servers reach. Empty
          for none. A replicated disk has C(drbd_overwrite_signature).
      stack_drbd_wait_seconds:
        type: int
        default: 300
        description: Seconds to wait for the cluster to settle after a change.
      stack_drbd_sync_seconds:
        type: int
        default: 604800
        description: Seconds that a disk may take to catch up, or to be compared, while a playbook waits for it.
      stack_drbd_failure_timeout_seconds:
        type: int
        default: 300
        description: Seconds after which a failure is forgotten.
      stack_drbd_copies_directory:
        type: path
        default: /var/lib/pgha-copies
        description: Where a server keeps a copy of the disk that it gives up in a split brain.
      stack_drbd_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

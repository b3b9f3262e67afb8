---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL streaming replication managed by Corosync and Pacemaker
    description:
      - Combines the base roles into a cluster. Playbooks include it with C(tasks_from) set to an operation. It reads the
        C(pgha_*) variables of the inventory.
    options:
      stack_pacemaker_proxy_vip:
        type: dict
        default: {}
        description: C(address) and C(prefix) of a VIP for a clone of C(pgha-haproxy.service); empty for no such clone.
      stack_pacemaker_monitor_seconds:
        type: int
        default: 10
        description: Monitor interval of the primary, in seconds; that of a standby is one more. A crash is reported at once.
      stack_pacemaker_failure_timeout_seconds:
        type: int
        default: 60
        description: >-
          Seconds after which a resource failure expires, so that a standby that crashed once restarts automatically, and a fence
          device whose BMC was unreachable is monitored again.
      stack_pacemaker_wait_seconds:
        type: int
        default: 180
        description: Seconds to wait for the cluster to settle after a change.
      stack_pacemaker_timeouts:
        description: The result of P(pgha.cluster.timeouts#filter). The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

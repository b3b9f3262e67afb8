---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL under corosync and pacemaker
    description:
      - Joins the base roles into one cluster. Playbooks include it with C(tasks_from) set to a verb and give it the
        cluster's own variables (C(pgha_*), see the README).
    options:
      stack_pacemaker_monitor_seconds:
        type: int
        default: 1
        description: Seconds between two looks at the primary. A crash of PostgreSQL is seen half of this later on average.
      stack_pacemaker_failure_timeout_seconds:
        type: int
        default: 60
        description: >-
          Seconds after which a failure is forgotten, so that a standby that crashed once comes back by itself, and a fence
          device whose controller was away is watched again.
      stack_pacemaker_wait_seconds:
        type: int
        default: 180
        description: Seconds to wait for the cluster to settle after a change.
      stack_pacemaker_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict

---
# SPDX-License-Identifier: GPL-3.0-or-later
stack_pacemaker_monitor_seconds: 10
stack_pacemaker_failure_timeout_seconds: 60
stack_pacemaker_wait_seconds: 180
stack_pacemaker_timeouts: "{{ none | pgha.cluster.timeouts(stack='pacemaker') }}"
stack_pacemaker_proxy_vip: {}

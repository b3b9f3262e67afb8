---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all nodes. Afterwards the cluster manager starts PostgreSQL on none of them, until the operation `resume`.
- name: Prevent a promotion and an automatic rejoin
  pgha.cluster._node:
    call: control.tasks.suspend
    with: {limits: "{{ pgha_limits }}"}

- name: Stop PostgreSQL, and keep it stopped
  pgha.cluster._node:
    call: control.tasks.halt
    with: {limits: "{{ pgha_limits }}"}
  throttle: 1

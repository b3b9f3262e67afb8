---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, for a restore. The disk stays mounted.
- name: Stop PostgreSQL and keep it stopped
  ansible.builtin.command:
    argv: [crm_resource, --resource, postgresql, --meta, --set-parameter, target-role, --parameter-value, Stopped]
  changed_when: true
  run_once: true

- name: Wait until it is stopped
  ansible.builtin.command:
    argv: [crm_resource, --wait, "--timeout={{ stack_drbd_wait_seconds }}s"]
  changed_when: false
  run_once: true

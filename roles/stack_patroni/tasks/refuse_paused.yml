---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that Patroni is not paused
  ansible.builtin.assert:
    that: >-
      true not in pgha_topology.database | map('extract', hostvars, ['stack_patroni_discovered', 'crm', 'report', 'maintenance'])
      | select('defined') | list
    fail_msg: Patroni is paused, and would neither stop nor start PostgreSQL. Run maintenance.yml -e pgha_maintenance=off first.
    quiet: true

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the timers
  ansible.builtin.include_role:
    name: pgha.cluster.pgbackrest
    tasks_from: timers
  vars:
    pgbackrest_postgresql: "{{ __pgha_backup_postgresql if __pgha_is_node else {} }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# An interrupted run may have written a file without reloading; this run then notifies no handler.
- name: Reload settings that an interrupted run left pending
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: reload_postgresql
  when: __stack_pacemaker_reload_pending

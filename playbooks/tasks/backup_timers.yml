---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the timers
  ansible.builtin.include_tasks: pgbackrest.yml
  vars:
    __pgha_entry: timers

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point. The configuration of pgBackRest stays, so that the backups can still be read.
- name: Remove the timers and the TLS server
  ansible.builtin.import_tasks: remove_units.yml
  vars:
    __pgbackrest_unwanted: [full.timer, incremental.timer, verify.timer, check.timer, server.service]

- name: Remove the configuration of pgha-backup
  ansible.builtin.file:
    path: "{{ __pgbackrest_files }}.json"
    state: absent

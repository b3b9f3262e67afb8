---
# SPDX-License-Identifier: GPL-3.0-or-later
# An interrupted run may have written a file without reloading. This run then changes nothing and notifies no handler.
- name: Reload settings that an interrupted run left pending
  ansible.builtin.command:
    argv: ["{{ postgresql_bin_directory }}/pg_ctl", reload, -D, "{{ postgresql_data_directory }}"]
  become: true
  become_user: postgres
  changed_when: true
  when: not ansible_check_mode and __common_discovered.postgres.reload_pending | default(false)

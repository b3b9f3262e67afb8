---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Reload pending PostgreSQL settings
  ansible.builtin.command:
    argv: ["{{ postgresql_bin_directory }}/pg_ctl", reload, -D, "{{ postgresql_data_directory }}"]
  become: true
  become_user: postgres
  changed_when: true

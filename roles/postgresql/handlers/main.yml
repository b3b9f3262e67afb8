---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check whether PostgreSQL is running
  pgha.cluster.postgres_info:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
  become: true
  become_user: postgres
  register: __postgresql_running
  when: not ansible_check_mode or __postgresql_deployed
  listen: Reload PostgreSQL

- name: Reload the running server
  ansible.builtin.command:
    argv: ["{{ postgresql_bin_directory }}/pg_ctl", reload, -D, "{{ postgresql_data_directory }}"]
  become: true
  become_user: postgres
  changed_when: true
  when: not ansible_check_mode and __postgresql_running.postgres.running
  listen: Reload PostgreSQL

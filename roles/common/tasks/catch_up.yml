---
# SPDX-License-Identifier: GPL-3.0-or-later
# Waits for as long as a standby advances. The wait that follows has a fixed limit, and reports one that has stopped advancing.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true
  when: postgresql_bin_directory is not defined

- name: Wait while the standby catches up
  pgha.cluster.pg_standby_wait:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
    patience: "{{ __common_patience | default(omit) }}"
  become: true
  become_user: postgres
  when: not ansible_check_mode

---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Reload PostgreSQL
  pgha.cluster._node:
    call: postgres.provision.reload
    with:
      instance: {data_directory: "{{ postgresql_data_directory }}", bin_directory: "{{ postgresql_bin_directory }}"}
  become: true

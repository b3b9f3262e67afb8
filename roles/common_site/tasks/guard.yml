---
# SPDX-License-Identifier: GPL-3.0-or-later
# The copy may have a postgresql.conf of the source.
- name: Allow only the cluster manager to start the copy as a primary
  pgha.cluster._node:
    call: postgres.provision.guard_start
    with:
      config_directory: "{{ postgresql_config_directory }}"
      data_directory: "{{ postgresql_data_directory }}"
      bound: false

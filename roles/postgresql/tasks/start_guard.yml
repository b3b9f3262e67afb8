---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2, for a stack that replicates by streaming (tasks_from). Comes after the cluster manager has learned to use pgha-start-permit.
- name: Keep anything but the cluster manager from starting PostgreSQL
  pgha.cluster.postgres_start_guard:
    config_directory: "{{ postgresql_config_directory }}"
    data_directory: "{{ postgresql_data_directory }}"

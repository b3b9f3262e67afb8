---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: entry point for the streaming stacks. Run it after the cluster manager is configured to use pgha-start-permit.
- name: Install the start guard
  pgha.cluster._node:
    call: postgres.provision.guard_start
    with:
      config_directory: "{{ postgresql_config_directory }}"
      data_directory: "{{ postgresql_data_directory }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pacemaker promotes the disk, mounts it and starts the service. After a power loss that includes crash recovery.
- name: Wait until the service runs on one node
  pgha.cluster._node:
    call: control.tasks.wait_for_primary
    with: {limits: "{{ pgha_limits }}"}

- name: Read the state of PostgreSQL again
  pgha.cluster.postgres_info:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
  register: __stack_drbd_postgres
  when: not (__stack_drbd_unit | bool)

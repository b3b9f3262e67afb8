---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pacemaker promotes the disk, mounts it and starts the service. After a power loss that includes crash recovery.
- name: Wait for the service
  block:
    - name: Wait until the service runs on one node
      pgha.cluster.crm_info:
      register: __stack_drbd_crm
      until: __stack_drbd_crm.resources | selectattr('id', 'eq', __stack_drbd_last) | selectattr('role', 'eq', 'Started') | list | length == 1
      retries: "{{ (stack_drbd_wait_seconds / 2) | int }}"
      delay: 2
      run_once: true
  rescue:
    - name: Report the timeout
      ansible.builtin.fail:
        msg: >-
          Pacemaker did not start the service on any node within {{ stack_drbd_wait_seconds }} seconds. Run the status playbook to
          see what blocks each node and how to fix it. Then run this playbook again.
  always:
    - name: Read the state of PostgreSQL again
      pgha.cluster.postgres_info:
        data_directory: "{{ postgresql_data_directory }}"
        bin_directory: "{{ postgresql_bin_directory }}"
        port: "{{ postgresql_port }}"
        owner: postgres
      register: __stack_drbd_postgres
      when: not (__stack_drbd_unit | bool)

---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server without the service, judged before: PostgreSQL does not run on it, so that only its packages can be new.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Update PostgreSQL's packages, if that is wanted
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: update
  when: __stack_drbd_input_restart == 'updates'

- name: Restart corosync with its new settings, or fail and leave the server in service
  when: __stack_drbd_input_restart == 'corosync'
  block:
    - name: Stop the disk in order
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: standby
        lifetime: reboot
        wait: "{{ stack_drbd_wait_seconds }}"

    - name: Restart corosync
      ansible.builtin.include_tasks: corosync.yml
      vars:
        __stack_drbd_corosync: restart
  always:
    - name: Start the disk again
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: online
        lifetime: reboot
        wait: "{{ stack_drbd_wait_seconds }}"

    - name: See it follow the other one again
      ansible.builtin.include_tasks: followed.yml
      when: not (__stack_drbd_shared | bool)

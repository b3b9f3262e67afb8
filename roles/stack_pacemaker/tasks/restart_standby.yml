---
# SPDX-License-Identifier: GPL-3.0-or-later
# One standby, judged before. Interrupted in between, the status says that the server is in standby and how to undo that.
- name: Leave a primary alone
  ansible.builtin.include_tasks: no_primary.yml

- name: Lengthen the timeouts of replication before those of Corosync
  ansible.builtin.include_tasks: lengthen.yml
  when: __stack_pacemaker_input_restart == 'corosync'

- name: Restart it, or fail and leave it in service
  block:
    - name: Stop PostgreSQL in order
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: standby
        lifetime: reboot
        wait: "{{ stack_pacemaker_wait_seconds }}"

    - name: Update PostgreSQL's packages, if that is wanted
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: __stack_pacemaker_input_restart == 'updates'

    - name: Restart corosync with its new settings, if that is wanted
      ansible.builtin.include_tasks: corosync.yml
      vars:
        __stack_pacemaker_corosync: restart
      when: __stack_pacemaker_input_restart == 'corosync'
  always:
    - name: Start it again
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: online
        lifetime: reboot
        wait: "{{ stack_pacemaker_wait_seconds }}"

- name: See it follow the primary again
  ansible.builtin.include_tasks: followed.yml
  vars:
    __stack_pacemaker_follower: "{{ inventory_hostname }}"

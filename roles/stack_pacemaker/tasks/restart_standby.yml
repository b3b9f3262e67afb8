---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on one standby, after the preconditions. After an interruption the status reports standby mode and the command that ends it.
- name: Check that the node is not the primary
  ansible.builtin.import_tasks: assert_not_primary.yml

- name: Raise the replication timeouts before those of Corosync
  ansible.builtin.include_tasks: raise_replication_timeouts.yml
  when: pgha_config.restart == 'corosync'

- name: Restart the standby, and return it to service even after a failure
  block:
    - name: Put the node in standby mode, which shuts down PostgreSQL
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: standby
        lifetime: reboot
        wait: "{{ stack_pacemaker_wait_seconds }}"

    - name: Update the PostgreSQL packages, if requested
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: pgha_config.restart == 'updates'

    - name: Restart Corosync with its new settings, if requested
      ansible.builtin.include_role:
        name: pgha.cluster.common_pacemaker
        tasks_from: corosync
      vars:
        __common_pacemaker_corosync: restart
      when: pgha_config.restart == 'corosync'

    - name: Update and reboot the host, if requested
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: reboot
      vars:
        host_install_updates: "{{ pgha_config.restart == 'os_updates' }}"
      when: pgha_config.restart in ['os_updates', 'reboot']

    - name: Wait until the node has rejoined after the reboot
      pgha.cluster._quorum_wait:
        name: "{{ inventory_hostname }}"
        manager: pacemaker
        timeout: "{{ stack_pacemaker_wait_seconds }}"
      when: pgha_config.restart in ['os_updates', 'reboot']
  always:
    - name: Bring the node back online
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: online
        lifetime: reboot
        wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Wait while the standby catches up
  ansible.builtin.import_tasks: ../../common/tasks/catch_up.yml

- name: Wait for the standby
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __stack_pacemaker_standby: "{{ inventory_hostname }}"

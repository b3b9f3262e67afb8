---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the passive node, after the preconditions. PostgreSQL does not run there, so it only needs its packages updated.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Update the PostgreSQL packages, if requested
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: update
  when: pgha_config.restart == 'updates'

- name: Restart Corosync or the host, and return the node to service even after a failure
  when: pgha_config.restart in ['corosync', 'os_updates', 'reboot']
  block:
    - name: Put the node in standby mode, which stops DRBD
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: standby
        lifetime: reboot
        wait: "{{ stack_drbd_wait_seconds }}"

    - name: Restart Corosync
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
        timeout: "{{ stack_drbd_wait_seconds }}"
      when: pgha_config.restart in ['os_updates', 'reboot']
  always:
    - name: Bring the node back online
      pgha.cluster.crm_node:
        name: "{{ inventory_hostname }}"
        state: online
        lifetime: reboot
        wait: "{{ stack_drbd_wait_seconds }}"

    - name: Wait for the resynchronization
      ansible.builtin.include_tasks: wait_for_sync.yml
      when: not (__stack_drbd_shared | bool)

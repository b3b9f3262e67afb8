---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts what `pgha_restart` names on one standby, after the preconditions.
- name: Require every vote
  ansible.builtin.import_tasks: require_votes.yml

- name: Raise the replication timeouts before those of Corosync
  ansible.builtin.include_role:
    name: pgha.cluster.stack_pacemaker
    tasks_from: raise_replication_timeouts
  when: pgha_config.restart == 'corosync' and pgha_config.capabilities.streaming

- name: Restart the standby, and return it to service even after a failure
  block:
    - name: Take the standby out of service
      pgha.cluster._node:
        call: control.tasks.stop_standby
        with:
          whole_node: "{{ pgha_config.restart in ['corosync', 'os_updates', 'reboot'] }}"
          limits: "{{ pgha_limits }}"

    - name: Update the PostgreSQL packages
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: pgha_config.restart == 'updates'

    - name: Restart Corosync with its new settings
      ansible.builtin.include_role:
        name: pgha.cluster.common_pacemaker
        tasks_from: corosync
      vars:
        __common_pacemaker_corosync: restart
      when: pgha_config.restart == 'corosync'

    - name: Update and reboot the host
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: reboot
      vars:
        host_install_updates: "{{ pgha_config.restart == 'os_updates' }}"
      when: pgha_config.restart in ['os_updates', 'reboot']

    - name: Wait until the node has rejoined after the reboot
      pgha.cluster._node:
        call: control.tasks.wait_for_votes
        with: {name: "{{ inventory_hostname }}", manager: "{{ pgha_config.capabilities.manager }}", limits: "{{ pgha_limits }}"}
      when: pgha_config.restart in ['os_updates', 'reboot']
  always:
    - name: Return the standby to service
      pgha.cluster._node:
        call: control.tasks.start_standby
        with: {limits: "{{ pgha_limits }}"}

- name: Wait until it can take over
  pgha.cluster._node:
    call: control.tasks.wait_for_standby
    with: {limits: "{{ pgha_limits }}"}

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on one standby, after the preconditions. After an interruption the status reports maintenance mode and the command that
# ends it; pgha-agent then starts PostgreSQL again.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Restart the standby, and return it to service even after a failure
  block:
    # Refused if the node has been promoted since the preconditions were checked.
    - name: Put pgha-agent in maintenance mode
      ansible.builtin.command:
        argv: [/usr/bin/pgha-agent, pause, --standby]
      changed_when: true
      when: not ansible_check_mode

    - name: Shut down PostgreSQL cleanly
      ansible.builtin.systemd_service:
        name: "{{ __common_agent_unit }}"
        state: stopped

    - name: Update the PostgreSQL packages, if requested
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: pgha_config.restart == 'updates'

    - name: Update and reboot the host, if requested
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: reboot
      vars:
        host_install_updates: "{{ pgha_config.restart == 'os_updates' }}"
      when: pgha_config.restart in ['os_updates', 'reboot']

    - name: Wait until pgha-agent responds after the reboot
      pgha.cluster.agent_info:
        name: "{{ inventory_hostname }}"
      register: __common_agent_booted
      until: __common_agent_booted.cluster_running
      retries: "{{ __common_agent_wait_seconds }}"
      delay: 1
      when: pgha_config.restart in ['os_updates', 'reboot']
  always:
    - name: End maintenance mode, which starts PostgreSQL
      ansible.builtin.command:
        argv: [/usr/bin/pgha-agent, resume]
      changed_when: true
      when: not ansible_check_mode

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml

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
  always:
    - name: End maintenance mode, which starts PostgreSQL
      ansible.builtin.command:
        argv: [/usr/bin/pgha-agent, resume]
      changed_when: true
      when: not ansible_check_mode

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml

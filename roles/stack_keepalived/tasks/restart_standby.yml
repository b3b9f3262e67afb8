---
# SPDX-License-Identifier: GPL-3.0-or-later
# One standby, judged before. Interrupted in between, the status says that the server is in maintenance and how to undo
# that: the agent then starts PostgreSQL again.
- name: Know PostgreSQL here
  ansible.builtin.include_tasks: postgresql.yml

- name: Restart it, or fail and leave it in service
  block:
    # Refused by a server that has become the primary since the order was made.
    - name: Let the agent leave PostgreSQL alone
      ansible.builtin.command:
        argv: [/usr/bin/pgha-agent, pause, --standby]
      changed_when: true
      when: not ansible_check_mode

    - name: Stop PostgreSQL in order
      ansible.builtin.systemd_service:
        name: "{{ __stack_keepalived_unit }}"
        state: stopped

    - name: Update PostgreSQL's packages, if that is wanted
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: update
      when: __stack_keepalived_input_restart == 'updates'
  always:
    - name: Let the agent start it again
      ansible.builtin.command:
        argv: [/usr/bin/pgha-agent, resume]
      changed_when: true
      when: not ansible_check_mode

- name: See it follow the primary again
  ansible.builtin.include_tasks: joined.yml

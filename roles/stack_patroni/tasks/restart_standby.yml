---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on one standby. Patroni hands the synchronous role to another standby, or ends it, before it stops PostgreSQL.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Refuse a paused cluster
  ansible.builtin.import_tasks: refuse_paused.yml

# It may have been promoted since the preconditions were checked.
- name: Check that the node is still a standby
  pgha.cluster.patroni_wait:
    until: standby
    timeout: 30
  when: not ansible_check_mode

- name: Restart Patroni and PostgreSQL, and start them again even after a failure
  block:
    - name: Stop Patroni and PostgreSQL
      ansible.builtin.include_role:
        name: pgha.cluster.patroni
        tasks_from: stop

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
  always:
    - name: Start Patroni
      ansible.builtin.systemd_service:
        name: patroni.service
        state: started

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml

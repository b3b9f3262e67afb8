---
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of deploy.yml that starts the backups. Do not run it alone.
- name: Start the backups
  hosts: "{{ ['pgha_database'] + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    __pgha_is_node: "{{ inventory_hostname in pgha_topology.database }}"
  tasks:
    # The deploy record does not cover the repository, so this play always runs.
    - name: Stop if there are none
      ansible.builtin.meta: end_play
      when: not __pgha_backup or __pgha_deploy_for == 'bare_restore' or ansible_check_mode

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Find the primary
      ansible.builtin.import_tasks: tasks/find_primary.yml
      when: __pgha_is_node

    - name: Create the stanza
      pgha.cluster.pgbackrest_stanza:
        cluster: "{{ __pgha_cluster_name }}"
        state: "{{ 'upgraded' if __pgha_deploy_for else 'present' }}"
      become: true
      become_user: postgres
      register: __pgha_stanza
      when: inventory_hostname == __pgha_backup_primary

    - name: Check that the other nodes see it
      pgha.cluster.pgbackrest_stanza:
        cluster: "{{ __pgha_cluster_name }}"
        state: visible
      become: true
      become_user: postgres
      when: __pgha_is_node and inventory_hostname != __pgha_backup_primary

    # restore.yml and upgrade.yml take theirs when failover works again.
    - name: Take the first backup
      ansible.builtin.include_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full
      when:
        - not __pgha_deploy_for
        - hostvars[__pgha_backup_primary]['__pgha_stanza'].backups == 0
        - "'archive_mode' not in hostvars[__pgha_backup_primary]['__pgha_postgres'].postgres.restart_pending"

    # The archiver pauses for a minute after it has failed for lack of a stanza, and rolling_restart.yml would refuse meanwhile.
    - name: Wait for WAL archiving if the first backup needs a restart
      pgha.cluster.postgres_info:
        data_directory: "{{ postgresql_data_directory }}"
        bin_directory: "{{ postgresql_bin_directory }}"
        port: "{{ postgresql_port }}"
        owner: postgres
      register: __pgha_archiver
      until: not __pgha_archiver.postgres.archive_waits
      retries: 30
      delay: 3
      when:
        - not __pgha_deploy_for
        - __pgha_stanza is changed
        - "'archive_mode' in __pgha_postgres.postgres.restart_pending"

    - name: Start the timers
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
        tasks_from: timers
      vars:
        pgbackrest_postgresql: "{{ __pgha_backup_postgresql if __pgha_is_node else {} }}"
      when: pgha_due.due

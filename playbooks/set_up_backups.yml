---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: the part of deploy.yml that starts the backups. Do not run it alone.
- name: Start the backups
  hosts: "{{ __pgha_backup_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    # The deploy record does not cover the repository, so this play always runs.
    - name: Stop if there are none
      ansible.builtin.meta: end_play
      when: not pgha_config.backup or ansible_check_mode or __pgha_follows

    - name: Create the stanza
      ansible.builtin.import_tasks: tasks/stanza.yml

    - name: Take the first backup
      ansible.builtin.include_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full
        __pgha_backup_stanzas: "{{ hostvars[__pgha_backup_primary]['__pgha_stanza'].results | rejectattr('backups') | map(attribute='item') }}"
      when:
        - __pgha_backup_stanzas | length > 0
        - "'archive_mode' not in hostvars[__pgha_backup_primary]['__pgha_restart_pending']"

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
        - __pgha_stanza is changed
        - "'archive_mode' in __pgha_restart_pending"

    - name: Start the timers
      ansible.builtin.include_tasks: tasks/pgbackrest.yml
      vars:
        __pgha_entry: timers
      when: "'backups' in __pgha_due"

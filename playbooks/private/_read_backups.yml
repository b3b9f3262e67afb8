---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the backups of a running cluster, with the job that the function `__pgha_check` makes of the run options `__pgha_options`.
- name: Read the inventory
  ansible.builtin.import_playbook: _resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: _discover.yml

- name: Check the options, and choose the node
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: "{{ __pgha_check }}"
        with:
          name: "{{ pgha_config.cluster_name }}"
          repository: "{{ pgha_config.repository }}"
          node: "{{ pgha_config.target }}"
          options: "{{ dict(__pgha_options | zip(__pgha_options | map('extract', pgha_config))) }}"
      register: __pgha_reading

- name: Read the backups
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    __pgha_order: "{{ hostvars['localhost']['__pgha_reading'] }}"
    __pgha_job_stanza: "{{ __pgha_order.source }}"
    __pgha_job: {host: "{{ __pgha_order.node }}", arguments: "{{ __pgha_order.arguments }}"}
  tasks:
    - name: Archive the current WAL file
      pgha.cluster._node:
        call: backup.calls.archive_current_wal
        with:
          stanza: "{{ __pgha_job_stanza }}"
      when: inventory_hostname == __pgha_order.primary

    - name: Run the job
      ansible.builtin.import_tasks: ../tasks/backup_job.yml
      vars:
        __pgha_job_reads: true

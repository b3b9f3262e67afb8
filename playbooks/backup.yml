---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes a backup now, from a standby if there is one, and expires the backups beyond the retention.
#
#   ansible-playbook -i <inventory> playbooks/backup.yml [-e pgha_backup_type=full|differential|incremental] [-e pgha_repository=second]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check that a backup can be taken
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.backup.check_backup
        with:
          name: "{{ pgha_config.cluster_name }}"
          repository: "{{ pgha_config.repository }}"
      register: pgha_backup_order

- name: Take the backup
  hosts: "{{ [__pgha_order.node | default('pgha_database')] + __pgha_order.standbys | default([]) + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    __pgha_order: "{{ hostvars['localhost']['pgha_backup_order'] | default({}) }}"
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Take the backup
      ansible.builtin.import_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_primary: "{{ __pgha_order.node }}"
        __pgha_backup_standbys: "{{ __pgha_order.standbys }}"
        __pgha_backup_kind: "{{ pgha_config.backup_type }}"

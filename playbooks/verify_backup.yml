---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restores the latest backup to a scratch directory, replays the archive, starts the copy and checks it with pg_amcheck. It runs on a
# standby if there is one, and needs space for a second copy of the data there. The copy is removed afterwards.
#
#   ansible-playbook -i <inventory> playbooks/verify_backup.yml [-e pgha_target=n2] [-e pgha_repository=second]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Choose the node
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.backup.check_verification
        with:
          name: "{{ pgha_config.cluster_name }}"
          repository: "{{ pgha_config.repository }}"
          node: "{{ pgha_config.target }}"
      register: pgha_backup_order

- name: Verify the latest backup
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restore and check it
      ansible.builtin.include_tasks: tasks/backup_job.yml
      loop: "{{ __pgha_stanzas }}"
      loop_control:
        loop_var: __pgha_job_stanza
      vars:
        __pgha_job: {host: "{{ hostvars['localhost']['pgha_backup_order']['node'] }}", arguments: [verify]}

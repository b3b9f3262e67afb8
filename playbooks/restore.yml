---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restores the whole cluster from its backups to a time, an LSN, a restore point or the latest state, also onto new empty servers.
# It states what is discarded and asks for the cluster's name. The copy is recovered beside the live data, which is then moved aside,
# and the standbys are cloned. After an interruption, run it again with the same target. With --check it only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/restore.yml -e pgha_restore_to=2026-01-31T11:59+01:00|<LSN>|latest [-e pgha_confirm=<cluster>]
#   ansible-playbook -i <inventory> playbooks/restore.yml -e pgha_restore_point=<name>
- name: Validate the inventory
  ansible.builtin.import_playbook: refuse.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: discover.yml

- name: Check that the cluster can be restored
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    # New secrets would open neither an encrypted repository nor the connection to its host.
    - name: Require a repository and the secrets file
      ansible.builtin.assert:
        that: __pgha_backup | length > 0 and pgha_secrets_file is file
        fail_msg: "A restore needs pgha_backup, and the cluster's secrets file at {{ pgha_secrets_file }}. Nothing was changed."
        quiet: true

    - name: Read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

    - name: Check the preconditions
      pgha.cluster.cluster_backup_check:
        operation: restore
        node: "{{ __pgha_primary }}"
        restore_to: "{{ __pgha_restore_to | string }}"
        restore_point: "{{ __pgha_restore_point | string }}"
        restore_timeline: "{{ __pgha_restore_timeline }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_restore_order

    - name: Refuse check mode on servers without pgBackRest
      ansible.builtin.assert:
        that: not (ansible_check_mode and pgha_restore_order.bare)
        fail_msg: The repository cannot be read before the cluster is installed, which a run without --check does first.
        quiet: true

- name: Install an empty cluster on new servers
  ansible.builtin.import_playbook: converge.yml
  vars:
    pgha_thorough: true
    __pgha_operation: bare_restore
  when: hostvars['localhost']['pgha_restore_order']['bare']

- name: Plan the restore
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/restore.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: not __pgha_restores

    - name: Check the target and the disk space
      pgha.cluster.pgbackrest_restore:
        cluster: "{{ __pgha_cluster_name }}"
        state: planned
        target: "{{ __pgha_restore.target }}"
      become: true
      become_user: postgres
      register: __pgha_restore_plan

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pgha_restore_plan.lines }}"

- name: Confirm the restore
  ansible.builtin.import_playbook: confirm.yml

- name: Restore the primary
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/restore.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Recover beside the live data
      ansible.builtin.include_tasks: tasks/backup_job.yml
      vars:
        __pgha_job:
          host: "{{ __pgha_restore.node }}"
          arguments:
            - recover
            - --kind={{ __pgha_restore.target.kind }}
            - --value={{ __pgha_restore.target.value }}
            - --timeline={{ __pgha_restore.target.timeline }}
      when: not __pgha_restore_phase

    - name: Swap the copy in
      ansible.builtin.include_tasks: tasks/restore_swap.yml
      when: __pgha_restore_phase in ['', 'stopping']

    - name: Start the restored primary
      when: __pgha_restore_phase != 'started'
      block:
        - name: Let the cluster manager start it
          ansible.builtin.include_role:
            name: "pgha.cluster.stack_{{ __pgha_stack }}"
            tasks_from: start_restored

        - name: Record that it is started
          pgha.cluster.pgbackrest_restore:
            cluster: "{{ __pgha_cluster_name }}"
            state: started
          become: true
          become_user: postgres
          when: __pgha_restores

# It also resets the passwords of the cluster's roles, which the backup may have from before a rotation.
- name: Clone the standbys
  ansible.builtin.import_playbook: converge.yml
  vars:
    pgha_thorough: true
    __pgha_operation: restore
  when: not ansible_check_mode

- name: Complete the restore
  hosts: "{{ ['pgha_database'] + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/restore.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Back up the new timeline
      ansible.builtin.import_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full

    - name: Remove the journal
      pgha.cluster.pgbackrest_restore:
        cluster: "{{ __pgha_cluster_name }}"
        state: complete
      become: true
      become_user: postgres
      when: inventory_hostname in groups['pgha_database']

- name: Show the status
  ansible.builtin.import_playbook: status.yml

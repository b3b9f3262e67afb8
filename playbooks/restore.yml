---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restores the whole cluster from its backups to a time, an LSN, a restore point or the latest state, also onto new empty servers.
# It states what is discarded and asks for the cluster's name. The copy is recovered beside the live data, which is then moved aside,
# and the standbys are cloned. After an interruption, run it again with the same target. With --check it only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/restore.yml -e pgha_restore_to=2026-01-31T11:59+01:00|<LSN>|latest [-e pgha_confirm=<cluster>]
#   ansible-playbook -i <inventory> playbooks/restore.yml -e pgha_restore_point=<name>
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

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
        that: pgha_config.backup | length > 0 and pgha_secrets_file is file
        fail_msg: "A restore needs pgha_backup, and the cluster's secrets file at {{ pgha_secrets_file }}. Nothing was changed."
        quiet: true

    - name: Read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.backup.check_restore
        with:
          name: "{{ pgha_config.cluster_name }}"
          repository: "{{ pgha_config.repository }}"
          node: "{{ pgha_config.primary }}"
          options:
            restore_to: "{{ pgha_config.restore_to }}"
            restore_point: "{{ pgha_config.restore_point }}"
            restore_timeline: "{{ pgha_config.restore_timeline }}"
      register: pgha_restore_order

    - name: Refuse check mode on servers without pgBackRest
      ansible.builtin.assert:
        that: not (ansible_check_mode and pgha_restore_order.bare)
        fail_msg: The repository cannot be read before the cluster is installed, which a run without --check does first.
        quiet: true

# Without the application's roles, so that nothing writes to the empty database, and without a backup of it.
- name: Inspect new servers
  ansible.builtin.import_playbook: private/_inspect.yml
  when: hostvars['localhost']['pgha_restore_order']['bare']

- name: Plan their installation
  ansible.builtin.import_playbook: private/_compare.yml
  vars:
    pgha_thorough: true
  when: hostvars['localhost']['pgha_restore_order']['bare']

- name: Prepare the hosts
  ansible.builtin.import_playbook: private/_hosts.yml

- name: Install an empty cluster
  ansible.builtin.import_playbook: private/_nodes.yml

- name: Set up the proxies
  ansible.builtin.import_playbook: private/_proxies.yml

- name: Plan the restore
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/restore.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: not pgha_restored

    - name: Check the target and the disk space
      pgha.cluster._node:
        call: backup.calls.plan_restore
        with:
          stanza: "{{ __pgha_restore.source }}"
          target: "{{ __pgha_restore.target }}"
      become: true
      become_user: postgres
      register: __pgha_restore_plan

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pgha_restore_plan.lines }}"

- name: Confirm the restore
  ansible.builtin.import_playbook: private/_confirm.yml

- name: Restore the primary
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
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
        __pgha_job_stanza: "{{ __pgha_restore.source }}"
        __pgha_job:
          host: "{{ __pgha_restore.node }}"
          arguments: "{{ __pgha_restore.arguments }}"
      when: not __pgha_restore_phase

    - name: Swap the copy in
      ansible.builtin.include_tasks: tasks/restore_swap.yml
      when: __pgha_restore_phase in ['', 'stopping']

    - name: Start the restored primary
      when: __pgha_restore_phase != 'started'
      block:
        - name: Let the cluster manager start it
          ansible.builtin.include_role:
            name: "pgha.cluster.stack_{{ pgha_config.stack }}"
            tasks_from: start_restored

        - name: Record that it is started
          pgha.cluster._node:
            call: backup.calls.advance_restore
            with:
              stanza: "{{ pgha_config.cluster_name }}"
              phase: started
          become: true
          become_user: postgres
          when: pgha_restored

- name: Read the state of the restored cluster
  ansible.builtin.import_playbook: private/_discover.yml
  when: not ansible_check_mode

- name: Find the standbys to clone
  ansible.builtin.import_playbook: private/_plan_data.yml
  vars:
    pgha_replace_data: true
  when: not ansible_check_mode

- name: Clone the standbys
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Find the primary
      ansible.builtin.import_tasks: tasks/find_primary.yml

    # The backup may have them from before a rotation.
    - name: Reset the passwords of the cluster's roles
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: users
      when: __pgha_is_primary

    - name: Give every node the settings from the backup
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: inherit

    - name: Clone the standby
      ansible.builtin.include_role:
        name: pgha.cluster.common_node
        tasks_from: rebuild
      vars:
        pgha_replace_data: true
      when: hostvars['localhost']['pgha_data_plan']['actions'][inventory_hostname] == 'clone' and pgha_config.capabilities.streaming

- name: Set up the application's roles and databases
  ansible.builtin.import_playbook: private/_application.yml
  when: not ansible_check_mode

- name: Complete the restore
  hosts: "{{ __pgha_backup_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml, vars/restore.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Leave out a repository host that has failed
      ansible.builtin.meta: end_host
      when: not __pgha_is_node and 'host' not in __pgha_stanzas | map('extract', pgha_config.repositories, 'repository')

    - name: Point the stanza at the restored data
      ansible.builtin.import_tasks: tasks/stanza.yml
      vars:
        __pgha_upgrades_stanza: true

    # This run or an interrupted one has installed a host that has none.
    - name: Look for the deploy record
      ansible.builtin.stat:
        path: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
        get_checksum: false
      register: __pgha_record

    - name: Start the timers on a new host
      ansible.builtin.include_tasks: tasks/pgbackrest.yml
      vars:
        __pgha_entry: timers
      when: not __pgha_record.stat.exists or 'backups' in __pgha_due

    - name: Back up the new timeline
      ansible.builtin.import_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full

    - name: Remove the journal
      pgha.cluster._node:
        call: backup.calls.advance_restore
        with:
          stanza: "{{ pgha_config.cluster_name }}"
          phase: complete
      become: true
      become_user: postgres
      when: inventory_hostname in groups['pgha_database']

- name: Record the deploy
  ansible.builtin.import_playbook: private/_record.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

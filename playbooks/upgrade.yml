---
# SPDX-License-Identifier: GPL-3.0-or-later
# Upgrades PostgreSQL in place to the major version in postgresql_version, with pg_upgrade --link. Clients are disconnected, or held by PgBouncer,
# for a time that grows with the number of relations. A failure before the new version first starts rolls back. After an interruption, run it again.
# It installs the new packages before it asks for the cluster's name. With --check it installs nothing and only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/upgrade.yml [-e pgha_confirm=<cluster>] [-e pgha_accept=slot_left_behind,collation_mismatch,subscription_reset]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Check that the stack can be upgraded
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Refuse an unsupported stack
      ansible.builtin.assert:
        that: pgha_config.capabilities.major_upgrade
        fail_msg: >-
          The upgrade is refused: it starts and stops PostgreSQL through Pacemaker or pgha-agent, and the stack {{ pgha_config.stack }} has neither.
          Nothing was changed. See docs/guides/{{ pgha_config.stack }}.md.
        quiet: true

- name: Read the state of the nodes
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Load the PostgreSQL paths of the new version
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: preflight
        public: true

    - name: Warn about untested versions
      ansible.builtin.import_tasks: tasks/check_versions.yml

    - name: Inspect the node
      pgha.cluster._node:
        call: node.major_upgrade.inspect
        with:
          new: "{{ __postgresql_instance }}"
      register: __pgha_inspected

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Plan the upgrade
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.upgrade.check
        with:
          nodes: "{{ dict(groups['pgha_database'] | zip(groups['pgha_database'] | map('extract', hostvars, ['__pgha_inspected', 'node']))) }}"
          streaming: "{{ pgha_config.capabilities.streaming }}"
          accept: "{{ pgha_config.accept }}"
      register: pgha_upgrade_order

    # The deploy that follows the point of no return needs it.
    - name: Read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_upgrade_order.lines }}"

- name: Install and check the new version
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/upgrade.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop unless an upgrade is to begin
      ansible.builtin.meta: end_play
      when: __pgha_upgrade.action != 'upgrade' or ansible_check_mode

    - name: Load the package list of the new version
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Install the new version
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: install

    - name: Check the extensions, the collations and the data
      pgha.cluster._node:
        call: node.major_upgrade.check
        with:
          order: "{{ __pgha_upgrade.orders[inventory_hostname] }}"
          extensions: "{{ __pgha_upgrade.extensions }}"
          accept_collations: "{{ 'collation_mismatch' in pgha_config.accept }}"

- name: Confirm the upgrade
  ansible.builtin.import_playbook: private/_confirm.yml
  when: hostvars['localhost']['pgha_upgrade_order']['action'] != 'none'

- name: Upgrade the data
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/upgrade.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: __pgha_upgrade.action == 'none' or ansible_check_mode

    - name: Upgrade the data, or roll back
      ansible.builtin.include_tasks: tasks/upgrade_data.yml
      when: __pgha_upgrade.action != 'complete'

    - name: "Point of no return: start the new version"
      pgha.cluster._node:
        call: node.major_upgrade.switch

    - name: Let the pooled clients in
      when: __pgha_upgrade_role == 'primary' and (__pgha_pauses or pgha_config.proxies.pgbouncer | length > 0)
      block:
        - name: Load the PostgreSQL paths of this platform
          ansible.builtin.include_role:
            name: pgha.cluster.postgresql
            tasks_from: platform
            public: true

        # pg_upgrade does not carry the function over.
        - name: Let PgBouncer look up passwords
          ansible.builtin.import_tasks: tasks/pooler_logins.yml
      always:
        - name: Resume PgBouncer
          pgha.cluster._node:
            call: postgres.pooler.resume
            with: {poolers: "{{ pgha_config.all_poolers }}"}
          when: __pgha_pauses

    - name: Collect rough statistics
      pgha.cluster._node:
        call: node.major_upgrade.sample

    - name: Say what is left
      ansible.builtin.debug:
        msg: The new version accepts writes. Failover stays paused until the deploy is complete; if that fails, run upgrade.yml again.

- name: End the run if a node was lost
  ansible.builtin.import_playbook: private/_require_nodes.yml

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  when: hostvars['localhost']['pgha_upgrade_order']['action'] != 'none' and not ansible_check_mode

- name: Plan the deploy of the new version
  ansible.builtin.import_playbook: private/_compare.yml
  vars:
    pgha_thorough: true
  when: hostvars['localhost']['pgha_upgrade_order']['action'] != 'none' and not ansible_check_mode

- name: Prepare the hosts
  ansible.builtin.import_playbook: private/_hosts.yml

- name: Deploy the new version
  ansible.builtin.import_playbook: private/_nodes.yml
  vars:
    pgha_new_paths: true

- name: Set up the application's roles and databases
  ansible.builtin.import_playbook: private/_application.yml
  when: hostvars['localhost']['pgha_upgrade_order']['action'] != 'none' and not ansible_check_mode

- name: Set up the proxies
  ansible.builtin.import_playbook: private/_proxies.yml

- name: Complete the upgrade
  hosts: "{{ __pgha_backup_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml, vars/upgrade.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: __pgha_upgrade.action == 'none' or ansible_check_mode

    - name: Point the backups at the new version
      when: pgha_config.backup | length > 0
      block:
        - name: Upgrade the stanza
          ansible.builtin.import_tasks: tasks/stanza.yml
          vars:
            __pgha_upgrades_stanza: true

        - name: Start the timers
          ansible.builtin.include_tasks: tasks/pgbackrest.yml
          vars:
            __pgha_entry: timers

    - name: Finish on the nodes
      when: inventory_hostname in groups['pgha_database']
      block:
        - name: Resume failover
          pgha.cluster.maintenance_mode:
            enabled: false
            manager: "{{ pgha_config.capabilities.manager }}"
            name: "{{ inventory_hostname }}"
          throttle: 1

        - name: Collect the statistics, and retire the old configuration
          pgha.cluster._node:
            call: node.major_upgrade.finish
          register: __pgha_finished

        - name: Show what is left for you
          ansible.builtin.debug:
            msg: "{{ __pgha_finished.lines }}"

        - name: Wait for the standbys
          pgha.cluster._node:
            call: control.tasks.wait_for_standby
            with: {limits: "{{ pgha_limits }}"}
          when: __pgha_finished.role == 'standby'

    - name: Back up the new version
      ansible.builtin.include_tasks: tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full
      when: pgha_config.backup | length > 0

- name: Record the deploy
  ansible.builtin.import_playbook: private/_record.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
  when: not ansible_check_mode

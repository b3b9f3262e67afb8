---
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of deploy.yml that changes the hosts. Do not run it alone: it depends on the results of the earlier plays.
- name: Prepare the hosts
  hosts: "{{ ['pgha_database', 'pgha_vote'] + groups['pgha_proxy'] | default([]) + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
  tasks:
    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Compare the host with its deploy record
      pgha.cluster.deploy_record:
        state: compared
        # A witness may serve several clusters.
        path: "/var/lib/pgha-deploy-{{ __pgha_cluster_name }}.json"
        port: "{{ postgresql_port | default(5432) }}"
      register: pgha_since

    - name: Decide whether there is anything to do
      pgha.cluster.cluster_deploy_check:
        servers: "{{ hostvars | pgha.cluster.discovered(pgha_topology.database, __pgha_stack) }}"
        actions: "{{ pgha_data_plan.actions }}"
        since: "{{ hostvars | pgha.cluster.since(ansible_play_hosts, 'pgha_since') }}"
        thorough: "{{ __pgha_thorough or pgha_leaving is defined }}"
      register: pgha_due
      run_once: true

    - name: Show the reason
      ansible.builtin.debug:
        msg: "{{ pgha_due.lines }}"
      run_once: true

    - name: Stop if nothing has changed
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Prepare the host
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: prepare

    - name: Generate the locales
      ansible.builtin.include_role:
        name: pgha.cluster.application
        tasks_from: locales
      vars:
        application_databases: "{{ __pgha_databases }}"
      when:
        - inventory_hostname in pgha_topology.database
        - __pgha_databases | selectattr('locale', 'defined') | rejectattr('locale', 'in', ['C', 'POSIX', 'C.UTF-8']) | list | length > 0

- name: Set up the witness
  hosts: pgha_vote
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if nothing has changed
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Install and configure the witness
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: deploy_vote

- name: Set up the repository host
  hosts: "{{ groups['pgha_backup'] | default([]) or ['!all'] }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Install and configure pgBackRest
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
      when: pgha_due.due

- name: Set up the database nodes
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/proxies.yml, vars/backups.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
    # An adopted or moved-aside database may have left configuration files of its own.
    postgresql_taken_over: "{{ pgha_data_plan.actions[inventory_hostname] != 'keep' }}"
  tasks:
    - name: Stop if nothing has changed
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Install and configure the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: deploy

    - name: Install the health endpoints, the alerts and the automatic rejoin
      ansible.builtin.include_role:
        name: pgha.cluster.common_node

    - name: Install or disable pgBackRest
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
        tasks_from: "{{ 'main' if __pgha_backup else 'disable' }}"
      vars:
        pgbackrest_postgresql: "{{ __pgha_backup_postgresql }}"
      when: __pgha_backup | length > 0 or 'backup' in hostvars[inventory_hostname]['stack_' ~ __pgha_stack ~ '_discovered']

    - name: Size the PostgreSQL settings
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: sizing
      vars:
        postgresql_sizing:
          policy: "{{ __pgha_sizing }}"
          new: "{{ 'initialise' in pgha_data_plan.actions.values() }}"
          memory: "{{ __pgha_memory }}"
          storage: "{{ '' if (__pgha_stack | pgha.cluster.capabilities).streaming else pgha_disk | pgha.cluster.normalise('disk') }}"
      when: not __pgha_service

    - name: Install HAProxy before Pacemaker starts it
      ansible.builtin.include_role:
        name: pgha.cluster.haproxy
      when: __pgha_proxies.mover == 'pacemaker'

    # The primary must load its new pg_hba.conf before a new node can clone it.
    - name: Run pending reloads
      ansible.builtin.meta: flush_handlers

    - name: Start the cluster
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: start
      # In check mode before the first deploy, there is no cluster to compare with.
      when: not ansible_check_mode or hostvars[inventory_hostname]['stack_' ~ __pgha_stack ~ '_discovered'].crm.cluster_running

    - name: Install or remove the Prometheus exporters
      ansible.builtin.include_role:
        name: pgha.cluster.monitoring
        tasks_from: "{{ 'main' if __pgha_monitoring else 'disable' }}"
      vars:
        monitoring_postgresql: "{{ not __pgha_service }}"
        monitoring_postgresql_port: "{{ postgresql_port | default(5432) }}"
        monitoring_postgresql_user: "{{ postgresql_monitor_user | default('') }}"
        monitoring_postgresql_password: "{{ postgresql_monitor_password }}"
        monitoring_pacemaker: "{{ __pgha_manager == 'pacemaker' }}"
      when: __pgha_monitoring or 'prometheus-node-exporter.service' in host_running.split()

    - name: Delete the removed node from the cluster configuration
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: forget
      when: pgha_leaving is defined

- name: Set up the databases and the proxies
  ansible.builtin.import_playbook: set_up_clients.yml
  # No application may write to the empty database that a restore is about to replace.
  when: __pgha_deploy_for != 'bare_restore'

- name: Start the backups
  ansible.builtin.import_playbook: set_up_backups.yml

- name: Record the deploy
  hosts: "{{ ['pgha_database', 'pgha_vote'] + groups['pgha_proxy'] | default([]) + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if nothing has changed
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Write the deploy record
      pgha.cluster.deploy_record:
        state: recorded
        # A witness may serve several clusters.
        path: "/var/lib/pgha-deploy-{{ __pgha_cluster_name }}.json"
        port: "{{ postgresql_port | default(5432) }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of deploy.yml that changes the servers. Nothing to run by itself: it does what the plays before it have decided.
- name: (4/5) Prepare all servers
  hosts: pgha_database:pgha_vote
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
  tasks:
    - name: Leave out a server that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == pgha_leaving | default('')

    - name: Compare with what the last deploy left
      pgha.cluster.deploy_record:
        state: compared
        # A vote host may serve several clusters.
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

    - name: Show why, or why not
      ansible.builtin.debug:
        msg: "{{ pgha_due.lines }}"
      run_once: true

    - name: End here where there is nothing
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Prepare
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: prepare

- name: (4/5) Set up the vote host
  hosts: pgha_vote
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: End here where there is nothing to do
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Deploy
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: deploy_vote

- name: (4/5) Set up the database servers
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
    # What a deploy begins with may have brought files of its own, of a database that is taken over or was moved out of the way.
    postgresql_taken_over: "{{ pgha_data_plan.actions[inventory_hostname] != 'keep' }}"
  tasks:
    - name: End here where there is nothing to do
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Leave out a server that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == pgha_leaving | default('')

    - name: Deploy
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: deploy

    # The primary has to admit a new server before that one copies its data.
    - name: Load what was placed
      ansible.builtin.meta: flush_handlers

    - name: Start
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: start
      # A check run before the first deploy has no cluster to compare with.
      when: not ansible_check_mode or hostvars[inventory_hostname]['stack_' ~ __pgha_stack ~ '_discovered'].crm.cluster_running

    - name: Forget a server that is being removed
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: forget
      when: pgha_leaving is defined

- name: (4/5) Record that all is done
  hosts: pgha_database:pgha_vote
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: End here where nothing was
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Leave out a server that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == pgha_leaving | default('')

    - name: Record what was left
      pgha.cluster.deploy_record:
        state: recorded
        # A vote host may serve several clusters.
        path: "/var/lib/pgha-deploy-{{ __pgha_cluster_name }}.json"
        port: "{{ postgresql_port | default(5432) }}"

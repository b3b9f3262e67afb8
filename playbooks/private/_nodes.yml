---
# SPDX-License-Identifier: GPL-3.0-or-later
# The phases nodes, services, backups and monitoring: installs the database nodes and starts the cluster.
- name: Set up the repository host
  hosts: "{{ groups['pgha_backup'] | default([]) or ['!all'] }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Install and configure pgBackRest
      ansible.builtin.include_tasks: ../tasks/pgbackrest.yml
      vars:
        __pgha_entry: main
      when: "'backups' in __pgha_due"

- name: Set up the database nodes
  hosts: "{{ __pgha_nodes }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
    # An adopted or moved-aside database may have left configuration files of its own.
    postgresql_taken_over: "{{ pgha_data_plan.actions[inventory_hostname] != 'keep' }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: not __pgha_due | intersect(['nodes', 'services', 'backups', 'monitoring'])

    - name: Install and configure the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: deploy
      when: "'nodes' in __pgha_due"

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true
      when: "'nodes' not in __pgha_due and not pgha_config.service"

    - name: Install the health endpoints, the alerts and the automatic rejoin
      ansible.builtin.include_role:
        name: pgha.cluster.common_node
      when: "'services' in __pgha_due"

    - name: Install the link to the other site
      ansible.builtin.include_role:
        name: pgha.cluster.common_site
      when: "'services' in __pgha_due and pgha_config.peer | length > 0"

    - name: Remove the link to the other site
      ansible.builtin.include_role:
        name: pgha.cluster.common_site
        tasks_from: disable
      when: "'services' in __pgha_due and not pgha_config.peer and 'pgha-site.service' in host_running.split()"

    - name: Install or disable pgBackRest
      ansible.builtin.include_tasks: ../tasks/pgbackrest.yml
      vars:
        __pgha_entry: main
      when:
        - "'backups' in __pgha_due"
        - pgha_config.backup | length > 0 or 'backup' in hostvars[inventory_hostname]['stack_' ~ pgha_config.stack ~ '_discovered']

    - name: Size the PostgreSQL settings
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: sizing
      vars:
        postgresql_sizing:
          policy: "{{ pgha_config.sizing }}"
          new: "{{ pgha_data_plan.empty }}"
          adopted: "{{ pgha_data_plan.first if 'adopt' == pgha_data_plan.actions.get(pgha_data_plan.first) else '' }}"
          memory: "{{ pgha_config.memory }}"
          storage: "{{ '' if pgha_config.capabilities.streaming else pgha_config.disk }}"
      when:
        - "'nodes' in __pgha_due"
        - not pgha_config.service

    - name: Install HAProxy before Pacemaker starts it
      ansible.builtin.include_tasks: ../tasks/proxies.yml
      vars:
        __pgha_entry: main
        __pgha_proxies: [haproxy]
      when:
        - "'nodes' in __pgha_due"
        - pgha_config.proxies.mover == 'pacemaker'

    - name: Copy another cluster's backup
      ansible.builtin.include_tasks: ../tasks/copy_backup.yml
      when:
        - "'nodes' in __pgha_due and pgha_config.copy_of | length > 0 and not ansible_check_mode"
        - pgha_data_plan.actions[inventory_hostname] == 'initialise'
        # restore.yml installs an empty cluster, and then reads its own backups.
        - hostvars['localhost'].pgha_restore_order is not defined

    - name: Give every node the settings from the backup
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: inherit
      when: "'nodes' in __pgha_due and pgha_config.copy_of | length > 0 and pgha_data_plan.empty"

    # The primary must load its new pg_hba.conf before a new node can clone it.
    - name: Run pending reloads
      ansible.builtin.meta: flush_handlers

    - name: Start the cluster
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: start
      # In check mode before the first deploy, there is no cluster to compare with.
      when:
        - "'nodes' in __pgha_due"
        - not ansible_check_mode or (__pgha_crm.report.running if 'report' in __pgha_crm else __pgha_crm.cluster_running)
      vars:
        __pgha_crm: "{{ hostvars[inventory_hostname]['stack_' ~ pgha_config.stack ~ '_discovered'].crm }}"

    - name: Follow the source
      ansible.builtin.include_role:
        name: pgha.cluster.common_site
        tasks_from: follow
      when: "'nodes' in __pgha_due and __pgha_follows and not ansible_check_mode"

    - name: Install the Prometheus exporters
      ansible.builtin.include_role:
        name: pgha.cluster.monitoring
      vars:
        monitoring_postgresql: "{{ not pgha_config.service }}"
        monitoring_postgresql_port: "{{ postgresql_port | default(5432) }}"
        monitoring_postgresql_user: "{{ postgresql_monitor_user | default('') }}"
        monitoring_postgresql_password: "{{ postgresql_monitor_password }}"
        monitoring_pacemaker: "{{ pgha_config.capabilities.manager == 'pacemaker' }}"
      when: "'monitoring' in __pgha_due and pgha_config.monitoring"

    - name: Remove the Prometheus exporters
      ansible.builtin.include_role:
        name: pgha.cluster.monitoring
        tasks_from: disable
      when: "'monitoring' in __pgha_due and not pgha_config.monitoring and 'prometheus-node-exporter.service' in host_running.split()"

# Only now, because the nodes have used it until they were reconfigured.
- name: Remove an etcd member or a relay that is no longer needed
  hosts: "{{ __pgha_nodes + groups['pgha_vote'] | default([]) }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: "'hosts' not in __pgha_due"

    - name: Remove the member
      ansible.builtin.include_role:
        name: pgha.cluster.etcd
        tasks_from: remove
      vars:
        etcd_name: "{{ pgha_config.cluster_name }}"
      when:
        - "'etcd-server' in host_installed.split()"
        - inventory_hostname not in pgha_config.etcd_layout.members | default({})

    - name: Remove the relay
      ansible.builtin.include_role:
        name: pgha.cluster.vote_relay
        tasks_from: remove
      vars:
        vote_relay_name: "{{ pgha_config.cluster_name }}"
      when: pgha_config.capabilities.election and 'pgha-relay-' ~ vote_relay_name ~ '.service' in host_running.split()

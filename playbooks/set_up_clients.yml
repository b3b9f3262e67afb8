---
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of deploy.yml that serves the application: its roles and databases, and the proxies. Do not run it alone.
- name: Set up the application's roles and databases
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/proxies.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    # The deploy record does not cover them, so this play always runs.
    - name: Stop if none are declared
      ansible.builtin.meta: end_play
      when: not __pgha_databases and not __pgha_users

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Find the primary
      ansible.builtin.import_tasks: tasks/find_primary.yml

    - name: Skip the standbys
      ansible.builtin.meta: end_host
      when: not __pgha_is_primary

    - name: Apply them on the primary
      ansible.builtin.include_role:
        name: pgha.cluster.application
      vars:
        application_databases: "{{ __pgha_databases }}"
        application_users: "{{ __pgha_users }}"
        application_port: "{{ postgresql_port }}"
        application_postgresql_version: "{{ postgresql_version }}"

    - name: Let PgBouncer look up passwords
      ansible.builtin.include_role:
        name: pgha.cluster.pgbouncer
        tasks_from: database
      vars:
        pgbouncer_postgresql_port: "{{ postgresql_port }}"
        pgbouncer_postgresql_version: "{{ postgresql_version }}"
        pgbouncer_hidden_roles: ["{{ postgresql_rewind_user }}", "{{ postgresql_monitor_user }}"]
      when: __pgha_proxies.pgbouncer | length > 0

- name: Set up the proxies
  hosts: "{{ ['pgha_database'] + groups['pgha_proxy'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/proxies.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if nothing has changed
      ansible.builtin.meta: end_play
      when: not pgha_due.due

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Install the proxies
      ansible.builtin.include_role:
        name: "pgha.cluster.{{ __pgha_proxy }}"
      loop: "{{ __pgha_wanted }}"
      loop_control:
        loop_var: __pgha_proxy

    - name: Set up or remove the proxies' VIP
      ansible.builtin.include_role:
        name: pgha.cluster.common_proxy
        tasks_from: "{{ 'vip' if __pgha_wanted and __pgha_proxies.mover == 'keepalived' else 'no_vip' }}"
      vars:
        common_proxy_layout: "{{ __pgha_proxies }}"
      when: inventory_hostname in pgha_topology.proxies or 'keepalived.service' in host_running.split()

    - name: Stop the proxies that are turned off
      ansible.builtin.include_role:
        name: pgha.cluster.common_proxy
        tasks_from: stop
      loop: "{{ host_running.split() | select('match', 'pgha-(haproxy|pgbouncer|pgpool).service') | map('regex_replace', '^pgha-|.service$', '') }}"
      loop_control:
        loop_var: __common_proxy_name
      when: __common_proxy_name not in __pgha_wanted

- name: Remove what PgBouncer no longer uses
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/proxies.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip a node that has nothing to remove
      ansible.builtin.meta: end_host
      when: __pgbouncer_former | default([]) | length == 0

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Drop the former schema of auth_query
      ansible.builtin.include_role:
        name: pgha.cluster.pgbouncer
        tasks_from: former_schema
      vars:
        pgbouncer_postgresql_port: "{{ postgresql_port }}"
        pgbouncer_postgresql_version: "{{ postgresql_version }}"

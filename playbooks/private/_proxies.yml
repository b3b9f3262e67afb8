---
# SPDX-License-Identifier: GPL-3.0-or-later
# The phases haproxy, pgbouncer and pgpool.
- name: Set up the proxies
  hosts: "{{ __pgha_proxy_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: not __pgha_due | intersect(['haproxy', 'pgbouncer', 'pgpool'])

    - name: Install the proxies
      ansible.builtin.include_tasks: ../tasks/proxies.yml
      vars:
        __pgha_entry: main
        __pgha_proxies: "{{ pgha_config.local_proxies | select('in', __pgha_due) }}"

    - name: Stop unless the layout may have changed
      ansible.builtin.meta: end_play
      when: not pgha_due.full

    - name: Set up the proxies' VIP
      ansible.builtin.include_role:
        name: pgha.cluster.common_proxy
        tasks_from: vip
      vars:
        common_proxy_layout: "{{ pgha_config.proxies }}"
        common_proxy_probe_password: "{{ pgha_secrets.probe_password }}"
        common_proxy_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
      when: pgha_config.local_proxies | length > 0 and pgha_config.proxies.mover | length > 0

    - name: Remove the proxies' VIP
      ansible.builtin.include_role:
        name: pgha.cluster.common_proxy
        tasks_from: no_vip
      vars:
        common_proxy_layout: "{{ pgha_config.proxies }}"
      when:
        - not pgha_config.local_proxies or pgha_config.proxies.mover != 'keepalived'
        - host_running.split() | intersect(['keepalived.service', 'pgha-vip-check.service']) | length > 0

    - name: Stop the proxies that are turned off
      ansible.builtin.include_role:
        name: pgha.cluster.common_proxy
        tasks_from: stop
      loop: "{{ host_running.split() | select('match', 'pgha-(haproxy|pgbouncer|pgpool).service') | map('regex_replace', '^pgha-|.service$', '') }}"
      loop_control:
        loop_var: __common_proxy_name
      when: __common_proxy_name not in pgha_config.local_proxies

- name: Remove what PgBouncer no longer uses
  hosts: "{{ __pgha_nodes }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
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
      ansible.builtin.include_tasks: ../tasks/proxies.yml
      vars:
        __pgha_entry: migrate
        __pgha_proxies: [pgbouncer]
        pgbouncer_postgresql_port: "{{ postgresql_port }}"
        pgbouncer_postgresql_version: "{{ postgresql_version }}"

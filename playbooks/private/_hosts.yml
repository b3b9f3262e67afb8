---
# SPDX-License-Identifier: GPL-3.0-or-later
# The phases hosts and locales: what every host needs, and the witness.
- name: Prepare the hosts
  hosts: "{{ __pgha_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_data_plan: "{{ hostvars['localhost']['pgha_data_plan'] }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: not __pgha_due | intersect(['hosts', 'locales'])

    - name: Prepare the host
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: prepare
      when: "'hosts' in __pgha_due"

    - name: Set up etcd
      ansible.builtin.include_role:
        name: pgha.cluster.etcd
      vars:
        etcd_members: "{{ pgha_config.etcd_layout.members | default({}) }}"
        etcd_name: "{{ pgha_config.cluster_name }}"
        etcd_peer_port: "{{ pgha_config.etcd.peer_port | default(2480) }}"
        etcd_port: "{{ pgha_config.etcd.port | default(2479) }}"
        etcd_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
        etcd_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
      when: "'hosts' in __pgha_due and inventory_hostname in etcd_members"

    - name: Use the nodes' package repository
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: repository
      vars:
        postgresql_pgdg_mirror: "{{ pgha_config.package_source.pgdg_mirror | default('') }}"
        postgresql_pgdg_key: "{{ pgha_config.package_source.pgdg_key | default('/usr/share/postgresql-common/pgdg/apt.postgresql.org.asc') }}"
      when:
        - "'hosts' in __pgha_due and pgha_config.package_source.packages_from | default('') == 'pgdg'"
        - inventory_hostname not in pgha_topology.database
        - inventory_hostname in pgha_topology.proxies + [pgha_topology.backup]

    - name: Generate the locales
      ansible.builtin.include_role:
        name: pgha.cluster.application
        tasks_from: locales
      vars:
        application_databases: "{{ pgha_config.databases }}"
      when:
        - "'locales' in __pgha_due"
        - inventory_hostname in pgha_topology.database
        - pgha_config.databases | selectattr('locale', 'defined') | rejectattr('locale', 'in', ['C', 'POSIX', 'C.UTF-8']) | list | length > 0

- name: Set up the witness
  hosts: pgha_vote
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Install and configure the witness
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: deploy_vote
      when: "'hosts' in __pgha_due"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks the page checksums, the tables and the B-tree indexes on every node of a running cluster, and names the node to rebuild. Each
# node reads its data twice, at 50 MB/s by default. The check goes on if this run is interrupted, and the next run takes it over.
#
#   ansible-playbook -i <inventory> playbooks/verify_data.yml [-e pgha_verify_max_rate=200M]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Choose the nodes
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.verify_data.check
      register: __pgha_data_check

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pgha_data_check.lines }}"

- name: Check the data
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip a node without a running PostgreSQL
      ansible.builtin.meta: end_host
      when: inventory_hostname not in hostvars['localhost']['__pgha_data_check']['nodes']

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Check as postgres
      become: true
      become_user: postgres
      module_defaults:
        pgha.cluster.pg_verify:
          data_directory: "{{ postgresql_data_directory }}"
          bin_directory: "{{ postgresql_bin_directory }}"
          port: "{{ postgresql_port }}"
          max_rate: "{{ pgha_config.verify_max_rate }}"
      block:
        - name: Create the functions of amcheck
          pgha.cluster.pg_verify:
            state: prepared

        - name: Check the page checksums and the structure
          pgha.cluster.pg_verify:
            state: verified
            token: "{{ now(utc=true).isoformat() }}"
          register: __pgha_verified
          # A failure has no such key.
          until: __pgha_verified.finished | default(true)
          # Ten seconds each.
          retries: 100000
          delay: 0

- name: Report the result
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    __pgha_checked: "{{ groups['pgha_database'] | map('extract', hostvars) | selectattr('__pgha_verified', 'defined') }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Judge the results
      pgha.cluster._check:
        call: operations.verify_data.judge
        with:
          results: "{{ dict(__pgha_checked | map(attribute='inventory_hostname') | zip(__pgha_checked | map(attribute='__pgha_verified'))) }}"
          command: "{{ pgha_config.expected.command }}"
      register: __pgha_data_result

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __pgha_data_result.lines }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Inspects the hosts, plans their data directories, and sets them up. Imported by deploy.yml, and by the playbooks that end with a deploy.
- name: Inspect the hosts
  hosts: "{{ ['pgha_database', 'pgha_vote'] + groups['pgha_proxy'] | default([]) + groups['pgha_backup'] | default([]) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Require all hosts
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Gather network and platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, network, virtual]

    - name: Warn about an untested platform
      ansible.builtin.include_role:
        name: pgha.cluster.common

    - name: Check that the node has its configured addresses
      ansible.builtin.assert:
        that: ansible_facts | pgha.cluster.interface_of(item) | length > 0
        quiet: true
      loop: "{{ __pgha_addresses.values() | list }}"
      # A minimal installation has no iproute2 yet, and so reports no interfaces.
      when: inventory_hostname not in groups['pgha_vote'] | default([]) and ansible_facts.interfaces | default([]) | length > 0

    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover
      when: inventory_hostname in groups['pgha_database']

    # Computed once, because it reads the variables of every host.
    - name: Cache the topology
      ansible.builtin.set_fact:
        pgha_topology: "{{ pgha_topology }}"
      # It contains the passwords of the fence devices.
      no_log: true

    - name: Check who could connect through the proxies
      ansible.builtin.include_tasks: tasks/check_access.yml
      when: __pgha_proxies.hosts | length > 0

- name: Plan the data directories
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Decide what each data directory needs
      pgha.cluster.cluster_data_plan:
        primary: "{{ __pgha_primary }}"
        cluster: "{{ __pgha_cluster_name }}"
        leaving: "{{ __pgha_leaving }}"
        restored: "{{ __pgha_deploy_for == 'restore' }}"
        servers: "{{ hostvars | pgha.cluster.discovered(pgha_topology.database, __pgha_stack) }}"
      register: pgha_data_plan

    - name: Show the plan for the data
      ansible.builtin.debug:
        msg: "{{ pgha_data_plan.lines }}"

    - name: Generate or read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: "{{ pgha_data_plan.first | length > 0 }}"
        secrets_cluster_name: "{{ __pgha_cluster_name }}"

- name: Set up the hosts
  ansible.builtin.import_playbook: set_up.yml

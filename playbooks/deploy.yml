---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates, completes or changes the cluster that the inventory describes. A second run changes nothing, and an interrupted
# run can be repeated. Existing data is moved aside, and only a later clone deletes that copy. A change that makes the cluster
# manager restart PostgreSQL, or another service on the cluster's disk, is refused without pgha_accept=restart.
#
# If nothing has changed since the last deploy, it ends early; pgha_thorough=true runs every task regardless.
#
#   ansible-playbook -i <inventory> playbooks/deploy.yml [--check --diff] [-e pgha_accept=restart] [-e pgha_thorough=true]
- name: Validate the inventory
  ansible.builtin.import_playbook: refuse.yml

- name: Inspect the hosts
  hosts: "{{ ['pgha_database', 'pgha_vote'] + groups['pgha_proxy'] | default([]) }}"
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

- name: Show the status
  ansible.builtin.import_playbook: status.yml

- name: Show how to connect
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    pgha_topology: "{{ hostvars[groups['pgha_database'] | difference([__pgha_leaving]) | first].pgha_topology }}"
    __pgha_ca_file: "{{ pgha_secrets_file | dirname }}/{{ __pgha_cluster_name }}-ca.crt"
  tasks:
    - name: Stop if there is no PostgreSQL
      ansible.builtin.meta: end_play
      when: __pgha_service | length > 0

    - name: Save the CA certificate beside the secrets file
      ansible.builtin.copy:
        dest: "{{ __pgha_ca_file }}"
        content: "{{ __pgha_trusted }}"
        mode: "0644"
      when: not ansible_check_mode and (__pgha_ca_file is not file or lookup('ansible.builtin.file', __pgha_ca_file, rstrip=false) != __pgha_trusted)

    - name: Connection strings
      ansible.builtin.debug:
        msg: "{{ __pgha_proxies | pgha.cluster.connection_strings(hostvars[groups['pgha_database'] | first], __pgha_ca_file) }}"

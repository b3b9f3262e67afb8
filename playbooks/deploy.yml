---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a cluster of the servers in the inventory, or completes or changes it. Run again, it changes nothing; interrupted
# anywhere, it completes when it is run again. Data that a server holds is never removed. A change for which the cluster
# manager would restart PostgreSQL, or another service on its disk, is refused unless that is accepted.
#
# Where nothing has changed since the last one, it ends there; pgha_thorough has it look at everything all the same.
#
#   ansible-playbook -i <inventory> playbooks/deploy.yml [--check --diff] [-e pgha_accept=restart] [-e pgha_thorough=true]
- name: (1/5) Refuse
  ansible.builtin.import_playbook: refuse.yml

- name: (2/5) Discover what is there
  hosts: pgha_database:pgha_vote
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Leave out a server that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == pgha_leaving | default('')

    - name: Read addresses and platform
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, network, virtual]

    - name: Warn about an untested platform
      ansible.builtin.include_role:
        name: pgha.cluster.common

    - name: Refuse an address that the server does not have
      ansible.builtin.assert:
        that: ansible_facts | pgha.cluster.interface_of(item) | length > 0
        quiet: true
      loop: "{{ __pgha_addresses.values() | list }}"
      # A minimal server has no program yet that tells them.
      when: inventory_hostname in groups['pgha_database'] and ansible_facts.interfaces | default([]) | length > 0

    - name: Look at the database servers
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover
      when: inventory_hostname in groups['pgha_database']

    # Worked out once: it needs every server's variables.
    - name: Keep what the inventory says of the servers
      ansible.builtin.set_fact:
        pgha_topology: "{{ pgha_topology }}"
      # With the passwords of the fence devices.
      no_log: true

- name: (3/5) Decide whose data the cluster goes on with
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
        leaving: "{{ pgha_leaving | default('') }}"
        servers: "{{ hostvars | pgha.cluster.discovered(pgha_topology.database, __pgha_stack) }}"
      register: pgha_data_plan

    - name: Show what happens to the data
      ansible.builtin.debug:
        msg: "{{ pgha_data_plan.lines }}"

    - name: Make the secrets of a new cluster, or read them
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: "{{ pgha_data_plan.first | length > 0 }}"
        secrets_cluster_name: "{{ __pgha_cluster_name }}"

- name: (4/5) Set up
  ansible.builtin.import_playbook: set_up.yml

- name: (5/5) Show what is true now
  ansible.builtin.import_playbook: status.yml

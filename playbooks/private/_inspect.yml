---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads what a deploy needs to know about every host, and refuses a host that cannot be set up. Changes nothing.
- name: Inspect the hosts
  hosts: "{{ __pgha_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Gather network and platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, network, python, virtual]

    - name: Require Python 3.11
      ansible.builtin.import_tasks: ../tasks/require_python.yml

    - name: Read the identity
      ansible.builtin.import_tasks: ../tasks/read_identity.yml

    - name: Warn about an untested platform
      ansible.builtin.import_role:
        name: pgha.cluster.common
        rolespec_validate: false

    - name: Warn about untested versions
      ansible.builtin.import_tasks: ../tasks/check_versions.yml
      when: __pgha_is_deploy | default(false)

    - name: Check that the node has its configured addresses
      ansible.builtin.assert:
        that: ansible_facts | pgha.cluster.interface_of(item) | length > 0
        quiet: true
      loop: "{{ pgha_config.addresses.values() | list }}"
      # A minimal installation has no iproute2 yet, and so reports no interfaces.
      when: inventory_hostname not in groups['pgha_vote'] | default([]) and ansible_facts.interfaces | default([]) | length > 0

    - name: Check the programs and the configuration of PostgreSQL
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: inspect
      when: inventory_hostname in groups['pgha_database'] and not pgha_config.service

    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: discover
      when: inventory_hostname in groups['pgha_database']

    - name: Remember the state
      ansible.builtin.import_tasks: ../tasks/remember_state.yml

    - name: Check the settings of the proxies
      ansible.builtin.include_tasks: ../tasks/check_access.yml
      when: pgha_config.proxies.hosts | length > 0

- name: Check the identity of the hosts
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Check the identity
      ansible.builtin.import_tasks: ../tasks/check_identity.yml
      vars:
        __pgha_asked: "{{ pgha_topology.addresses | list }}"

- name: Plan the data directories
  ansible.builtin.import_playbook: _plan_data.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Dissolves the cluster, and leaves the primary as a plain PostgreSQL that starts at boot. It asks for the cluster's name. The standbys,
# the VIPs, the proxies and the backups stop, and the primary restarts once. No data and no backup is deleted. After an interruption,
# run it again. With --check it only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/remove_cluster.yml [-e pgha_confirm=<cluster>] [-e pgha_lost=n2]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Look for an interrupted removal
  hosts: pgha_database
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  ignore_unreachable: true
  tasks:
    - name: Look for the journal
      pgha.cluster._node:
        call: node.removal_calls.was_interrupted
      register: __pgha_journal

- name: Check that the cluster can be removed
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.remove_cluster.check
        with:
          begun: >-
            {{ groups['pgha_database'] | map('extract', hostvars) | selectattr('__pgha_journal.interrupted', 'defined')
            | selectattr('__pgha_journal.interrupted') | map(attribute='inventory_hostname') }}
          lost: "{{ pgha_config.lost }}"
          accept: "{{ pgha_config.accept }}"
      register: __pgha_dissolve

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pgha_dissolve.lines }}"

- name: Confirm the removal
  ansible.builtin.import_playbook: private/_confirm.yml

- name: Stop the replicas
  ansible.builtin.import_playbook: private/_remove_replicas.yml
  vars:
    __pgha_removed: "{{ groups['pgha_replica'] | default([]) }}"

- name: Leave the primary as a plain PostgreSQL
  hosts: "{{ [__pgha_plan.primary] | select | list + __pgha_plan.standbys }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars: &instance
    __pgha_plan: "{{ hostvars['localhost']['__pgha_dissolve'] | default({'primary': 'pgha_database', 'standbys': []}) }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.import_role:
        name: pgha.cluster.postgresql
        tasks_from: platform

    - name: Stop the standbys for good
      pgha.cluster._node:
        call: node.removal_calls.stop_standby
        with:
          cluster: "{{ pgha_config.cluster_name }}"
          instance: "{{ __postgresql_instance }}"
      when: inventory_hostname != __pgha_plan.primary

    - name: Restart the primary under systemd
      pgha.cluster._node:
        call: node.removal_calls.free_primary
        with:
          cluster: "{{ pgha_config.cluster_name }}"
          instance: "{{ __postgresql_instance }}"
          gives_back: "{{ __postgresql_gives_back }}"
          slots: >-
            {{ pgha_topology.slots.values() | list + pgha_topology.slots.values() | map('regex_replace', '^pgha_', '')
            + pgha_topology.replicas.values() | map(attribute='slot') }}
      when: inventory_hostname == __pgha_plan.primary

- name: Stop the remaining services
  hosts: "{{ __pgha_hosts }}"
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  ignore_unreachable: true
  vars: *instance
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    # One node can always read the backups, because the secrets file may be lost.
    - name: Stop them, delete their secrets, and set the cluster manager's state aside
      pgha.cluster._node:
        call: node.removal_calls.clear_host
        with:
          cluster: "{{ pgha_config.cluster_name }}"
          vips: "{{ pgha_config.vips }}"
          duties:
            node: "{{ inventory_hostname in pgha_topology.database }}"
            zookeeper: "{{ 'ZooKeeper' in pgha_config.ports | selectattr('host', 'eq', inventory_hostname) | map(attribute='service') }}"
            config: "{{ postgresql_config_directory | default(omit) }}"
            password_file: "{{ postgresql_password_file | default(omit) }}"
            stays_primary: "{{ inventory_hostname == __pgha_plan.primary }}"
            reads_backups: "{{ inventory_hostname in [__pgha_plan.reads_backups, pgha_topology.backup] }}"
      register: __pgha_cleared

    - name: Name a host that was not reached
      pgha.cluster.warn:
        msg: "{{ inventory_hostname }} is unreachable, and still has the cluster's services and secrets. Erase its disks."
      when: __pgha_cleared is unreachable

    - name: Show what is left
      ansible.builtin.debug:
        msg:
          - "{{ __pgha_plan.primary }} is a plain PostgreSQL at {{ pgha_config.proxies.nodes[__pgha_plan.primary] }}. Nothing backs it up."
          - "Keep {{ pgha_secrets_file }}: an encrypted repository cannot be read without it."
          - "To make it a cluster again, set pgha_primary: {{ __pgha_plan.primary }} and deploy."
      run_once: true
      when: __pgha_plan.primary | length > 0

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts PostgreSQL on the nodes with a pending restart, one at a time: the standbys, then a switchover, then the old primary.
# Clients see the pause of one switchover. `updates` also restarts nodes with a minor PostgreSQL update, and installs it while
# PostgreSQL is stopped. `corosync` applies the Corosync settings that are read only at startup, and starts sbd.
#
#   ansible-playbook -i <inventory> playbooks/rolling_restart.yml [-e pgha_restart=updates|all|corosync]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: discover
      # An unreachable node reports nothing, which does not fail this run.
      when: ansible_facts['distribution'] is defined

    - name: Check for PostgreSQL package updates
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: updates
      when: ansible_facts['distribution'] is defined and pgha_config.restart == 'updates'

- name: Plan the rolling restart
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Select the nodes and check the preconditions
      pgha.cluster.cluster_restart_check:
        which: "{{ pgha_config.restart }}"
        target: "{{ pgha_config.target }}"
        mode: "{{ pgha_config.replication_mode }}"
        accept: "{{ pgha_config.accept }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], pgha_config.stack) }}"
      register: pgha_restart_order

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_restart_order.lines }}"

- name: Restart the standbys one at a time
  hosts: pgha_database
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart the standby
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: restart_standby
      when: inventory_hostname in hostvars['localhost']['pgha_restart_order']['standbys']

- name: Switch over
  ansible.builtin.import_playbook: _switchover.yml
  vars:
    # Select the target again: with three nodes, the synchronous standby may have changed.
    pgha_target: ""
  when: hostvars['localhost']['pgha_restart_order']['primary'] | length > 0

- name: Restart the old primary
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart the old primary, now a standby
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: restart_standby
      when: inventory_hostname == hostvars['localhost']['pgha_restart_order']['primary']

- name: Show the status
  ansible.builtin.import_playbook: _status.yml

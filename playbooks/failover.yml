---
# SPDX-License-Identifier: GPL-3.0-or-later
# Promotes a node that the cluster does not promote automatically: the last primary lost power while it had no standby, or
# the node with the latest commits is permanently lost.
#
#   ansible-playbook -i <inventory> playbooks/failover.yml -e pgha_target=n1
#
# Commits that exist only on another node are lost. Accept that by naming the node: -e pgha_accept_loss=n1
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check that the node can be promoted
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster.cluster_failover_check:
        target: "{{ pgha_config.target }}"
        accept_loss: "{{ pgha_config.accept_loss }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], pgha_config.stack) }}"
      register: pgha_failover

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_failover.lines }}"

- name: Fail over
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname != pgha_config.target

    - name: Have the subscriptions disabled at the promotion
      pgha.cluster._subscriptions:
        state: watched
        port: "{{ postgresql_port | default(5432) }}"
      when: hostvars['localhost']['pgha_failover']['may_lose_commits']

    - name: Fail over
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: failover

    - name: Make sure that the subscriptions are disabled
      pgha.cluster._subscriptions:
        state: disabled
        port: "{{ postgresql_port | default(5432) }}"
      register: __pgha_subscriptions
      when: hostvars['localhost']['pgha_failover']['may_lose_commits']

    - name: Show the subscriptions to resynchronise
      ansible.builtin.debug:
        msg: "{{ __pgha_subscriptions.lines }}"
      when: __pgha_subscriptions.lines | default([]) | length > 0

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Promotes a node that the cluster does not promote automatically: the last primary lost power while it had no standby, or
# the node with the latest commits is permanently lost.
#
#   ansible-playbook -i <inventory> playbooks/failover.yml -e pgha_target=n1
#
# Commits that exist only on another node are lost. Accept that by naming the node: -e pgha_accept_loss=n1
# On the stack vote with three or more nodes, first power the unreachable nodes off, and say so: -e pgha_accept=node_down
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
      pgha.cluster._check:
        call: operations.failover.check
        with:
          target: "{{ pgha_config.target }}"
          accept_loss: "{{ pgha_config.accept_loss }}"
          accept: "{{ pgha_config.accept }}"
      register: pgha_failover

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_failover.lines }}"

- name: Fail over
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname != pgha_config.target

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.import_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Promote the node
      pgha.cluster._node:
        call: control.tasks.failover
        with:
          lossy: "{{ hostvars['localhost']['pgha_failover']['may_lose_commits'] }}"
          peer_is_off: "{{ hostvars['localhost']['pgha_failover']['others_are_off'] }}"
          limits: "{{ pgha_limits }}"
          described:
            cluster: "{{ pgha_config.cluster_name }}"
            name: "{{ inventory_hostname }}"
            stack: "{{ pgha_config.stack }}"
            agent: "{{ pgha_config.capabilities.agent }}"
            streaming: "{{ pgha_config.capabilities.streaming }}"
            unit: "{{ pgha_config.service.unit | default('') }}"
            instance: "{{ {} if pgha_config.service else __postgresql_instance }}"
      register: __pgha_promoted

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __pgha_promoted.lines }}"
      when: __pgha_promoted.lines | length > 0

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

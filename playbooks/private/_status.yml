---
# SPDX-License-Identifier: GPL-3.0-or-later
# Collects and shows the status. Every operation that changes the cluster ends with it, and fails here if something that worked
# when _discover.yml or _inspect.yml first ran no longer does.
- name: Collect the status of the nodes
  hosts: "{{ __pgha_nodes }}"
  gather_facts: false
  ignore_unreachable: true
  # A node that hangs must not delay the others.
  strategy: ansible.builtin.free
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Reach the node
      ansible.builtin.import_tasks: ../tasks/reach.yml
      # A playbook that imports this one has already gathered them.
      when: ansible_facts['distribution'] is not defined

    - name: Read the status of the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: Collect the status of the replicas
  hosts: "{{ __pgha_replicas }}"
  gather_facts: false
  ignore_unreachable: true
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Ask the replica
      any_errors_fatal: false
      block:
        - name: Read the status of the replica
          pgha.cluster._node:
            call: replica.calls.observe
            with:
              name: "{{ inventory_hostname }}"
          register: __pgha_replica_status
          timeout: 20
      rescue:
        - name: Report it as down, whatever has failed
          ansible.builtin.set_fact:
            __pgha_replica_status: {}

- name: Report the cluster status
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Build the status report
      ansible.builtin.import_tasks: ../tasks/build_status.yml

    # A list, because most callbacks print a string on one line.
    - name: Status
      ansible.builtin.debug:
        msg: "{{ pgha_status.lines }}"
      when: not pgha_config.status_query

    - name: Result of pgha_status_query
      ansible.builtin.debug:
        msg: "{{ pgha_status.answer }}"
      when: pgha_config.status_query | length > 0
      # The callback pgha.cluster.summary prints only this task.
      tags: [pgha_query_result]

- name: Check that the cluster is no worse than before
  hosts: >-
    {{ ['localhost'] + hostvars['localhost'].pgha_status.report.servers | map(attribute='name') | list
    if hostvars['localhost'].pgha_status.harm | default([]) else ['!all'] }}
  gather_facts: false
  ignore_unreachable: true
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    # Longer than the minute after which PostgreSQL retries its archive command.
    __pgha_recovery_seconds: 90
  tasks:
    - name: Set the deadline
      ansible.builtin.set_fact:
        __pgha_deadline: "{{ now().timestamp() + __pgha_recovery_seconds | int }}"
      run_once: true

    - name: Wait for the new problems to end
      ansible.builtin.include_tasks: ../tasks/await_recovery.yml

    - name: Status
      ansible.builtin.debug:
        msg: "{{ pgha_status.lines }}"
      when: inventory_hostname == 'localhost'

    - name: Fail if they last
      ansible.builtin.fail:
        msg: "{{ (['The playbook leaves the cluster worse than it found it:'] + pgha_status.harm) | join(__pgha_newline) }}"
      vars:
        __pgha_newline: "\n"
      any_errors_fatal: true
      when: inventory_hostname == 'localhost' and pgha_status.harm | length > 0

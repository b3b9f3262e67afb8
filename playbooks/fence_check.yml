---
# SPDX-License-Identifier: GPL-3.0-or-later
# Queries the fence devices to check that each node can be fenced by another one. Switches no power.
#
#   ansible-playbook -i <inventory> playbooks/fence_check.yml
#
# With -e pgha_fence_test=n2 the standby n2 is really power-cycled and must rejoin. A device that cannot identify its node also
# needs -e pgha_fence_test_unproven=true: if it belongs to another node, that node is powered off, possibly the primary.
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Check that the stack uses fencing
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Refuse a stack without fencing
      ansible.builtin.assert:
        that: not pgha_config.capabilities.lease and not pgha_config.capabilities.election
        fail_msg: >-
          There is nothing to check: {{ 'the stack ' ~ pgha_config.stack ~ ' has no fence devices. A primary that loses its lease demotes itself.'
          if pgha_config.capabilities.lease else 'the stack vote uses fence devices only with two nodes. A replaced primary cannot commit.' }}
        quiet: true

- name: Query the fence devices
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Reach the node
      ansible.builtin.import_tasks: tasks/reach.yml

    - name: Read the status of the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: Evaluate the fence devices
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Build the status report
      pgha.cluster._check:
        call: operations.status.report
        with:
          expected: "{{ pgha_config.expected }}"
      register: pgha_status

    - name: Check that every node can be fenced
      ansible.builtin.assert:
        that: item.value.verdict == 'safe'
        quiet: true
        fail_msg: "{{ item.key }}: {{ item.value.verdict }}: {{ item.value.reasons | map(attribute='message') | join('; ') }}"
      loop: "{{ pgha_status.report.fencing | dict2items }}"
      loop_control:
        label: "{{ item.key }}"
      # A fence test has its own checks before and after. Other devices that are still unverified must not block it.
      when: pgha_config.fence_test == ''

    - name: Show the result
      ansible.builtin.debug:
        msg:
          - "The fence device of {{ item }} responds to another node and belongs to {{ item }}."
          - "To test that it switches the power, add -e pgha_fence_test={{ item }}"
      loop: "{{ pgha_status.report.fencing | list }}"
      when: pgha_config.fence_test == ''

- name: Run the fence test, if requested
  hosts: pgha_database
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip all nodes but the one that fences
      ansible.builtin.meta: end_host
      when: pgha_config.fence_test == '' or inventory_hostname != groups['pgha_database'] | difference([pgha_config.fence_test]) | first

    - name: Check that the target is a database node
      ansible.builtin.assert:
        that: pgha_config.fence_test in groups['pgha_database']
        fail_msg: "{{ pgha_config.fence_test }} is not a database node. Set pgha_fence_test to one of: {{ groups['pgha_database'] | join(', ') }}."

    - name: Refuse a stack without fence devices
      ansible.builtin.fail:
        msg: "The stack {{ pgha_config.stack }} has no fence devices. A primary that loses its lease demotes itself."
      when: pgha_config.capabilities.lease

    - name: Fence the standby and wait until it rejoins
      ansible.builtin.import_tasks: tasks/fence_test.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tests the collection on your platform: it runs preflight, deploy, drill and verify_data on empty hosts, and writes one report without
# secrets, also if a step fails. It refuses hosts that hold data, and asks for the cluster's name. The cluster stays. With --check it
# only looks at the hosts.
#
#   ansible-playbook -i <inventory> playbooks/self_test.yml [-e pgha_confirm=<cluster>] [-e pgha_output_directory=.]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Look for data
  hosts: "{{ __pgha_hosts + groups['pgha_replica'] | default([]) }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Gather platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, platform]

    - name: Look for databases and backups
      pgha.cluster._node:
        call: common.system.held_data.find
        with:
          disk: "{{ pgha_config.disk if inventory_hostname in pgha_topology.database and not pgha_config.capabilities.streaming else '' }}"
      register:
        __pgha_data: _task.result.places
        # The status of the report must not fail because a failed step has left the hosts worse than they were.
        __pgha_found: "{}"
        __pgha_system: >-
          ['distribution', 'distribution_version', 'architecture', 'kernel'] | map('extract', ansible_facts) | join(' ')

- name: Check that the hosts are empty
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars: &hosts
    __pgha_tested: "{{ pgha_topology.addresses | list + groups['pgha_replica'] | default([]) }}"
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.self_test.check
        with:
          data: "{{ dict(__pgha_tested | zip(__pgha_tested | map('extract', hostvars, '__pgha_data'))) }}"
          primary: "{{ pgha_config.primary }}"
          name: "{{ pgha_config.cluster_name }}"
          output: "{{ pgha_config.output_path }}"
          alone: "{{ not (pgha_config.peer or pgha_config.move or pgha_config.copy_of) }}"
      register: __pgha_self_test

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pgha_self_test.lines }}"

- name: Confirm the self-test
  ansible.builtin.import_playbook: private/_confirm.yml

- name: Run the self-test
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars: *hosts
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: "Run {{ __pgha_self_test.steps | join(', ') }}"
      pgha.cluster._check:
        call: operations.self_test.run_step
        with:
          playbook: "{{ playbook_dir }}/{{ item }}.yml"
          cluster: "{{ pgha_config.cluster_name }}"
      loop: "{{ __pgha_self_test.steps }}"
      loop_control:
        break_when: not __pgha_steps.passed
      register: __pgha_steps

    - name: Judge the results
      pgha.cluster._check:
        call: operations.self_test.report
        with:
          results: "{{ __pgha_steps.results }}"
          platforms: "{{ dict(__pgha_tested | zip(__pgha_tested | map('extract', hostvars, '__pgha_system'))) }}"
          stack: "{{ pgha_config.stack }}"
          collection: "{{ playbook_dir | dirname }}"
      register: __pgha_self_test_report

    - name: Result of the self-test
      ansible.builtin.debug:
        msg: "{{ __pgha_self_test_report.lines }}"

- name: Write the report
  ansible.builtin.import_playbook: support_bundle.yml
  vars:
    __pgha_further_texts: "{{ __pgha_self_test_report.texts | default({}) }}"

- name: Set the exit status
  hosts: localhost
  become: false
  gather_facts: false
  tasks:
    - name: Fail unless every step has passed
      ansible.builtin.assert:
        that: ansible_check_mode or __pgha_self_test_report.passed
        fail_msg: The self-test has failed. The bundle has the output of each step.
        quiet: true

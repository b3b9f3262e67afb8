---
# SPDX-License-Identifier: GPL-3.0-or-later
# Collects and shows the status. Most operations end with it.
- name: Collect the status of the nodes
  hosts: "{{ __pgha_nodes }}"
  gather_facts: false
  ignore_unreachable: true
  # A node that hangs must not delay the others.
  strategy: ansible.builtin.free
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    # Reading the variable compiles the expression.
    - name: Check pgha_status_query
      ansible.builtin.assert:
        that: pgha_config.status_query is string
        quiet: true
      when: pgha_config.status_query != ''

    - name: Reach the node
      ansible.builtin.import_tasks: ../tasks/reach.yml
      # A playbook that imports this one has already gathered them.
      when: ansible_facts['distribution'] is not defined

    - name: Read the status of the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: Report the cluster status
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Build the status report
      pgha.cluster.cluster_status:
        servers: "{{ hostvars | pgha.cluster.observed(pgha_topology.database, pgha_config.stack) }}"
        expected: "{{ pgha_config.expected | combine(__pgha_expected_access) }}"
        # Relative to the current directory: a module would resolve it from the playbook's directory.
        path: "{{ pgha_config.status_file | expanduser | realpath if pgha_config.status_file else '' }}"
        html: "{{ pgha_config.status_html | expanduser | realpath if pgha_config.status_html else '' }}"
      register: pgha_status
      vars:
        __pgha_expected_access:
          accept_hba_bypass: "{{ pgha_config.accept_hba_bypass }}"
          hba_bypasses: "{{ hostvars | pgha.cluster.hba_bypasses(pgha_topology) }}"

    # A list, because most callbacks print a string on one line.
    - name: Status
      ansible.builtin.debug:
        msg: "{{ pgha_status.lines }}"
      when: not pgha_config.status_query

    - name: Result of pgha_status_query
      ansible.builtin.debug:
        msg: "{{ pgha_status.report | pgha.cluster.status_query(pgha_config.status_query) }}"
      when: pgha_config.status_query | length > 0
      # The callback pgha.cluster.summary prints only this task.
      tags: [pgha_query_result]

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows the primary, the VIPs, replication lag, the state of fencing, and each problem with its next command. Read-only.
#
#   ansible-playbook -i <inventory> playbooks/status.yml [-e pgha_status_file=status.json] [-e pgha_status_html=status.html] [-e pgha_status_query=primary]
- name: Collect the status of the nodes
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  # A node that hangs must not delay the others.
  strategy: ansible.builtin.free
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Require all hosts
      ansible.builtin.import_tasks: tasks/all_servers.yml

    # Normalising the variable compiles the expression.
    - name: Check pgha_status_query
      ansible.builtin.assert:
        that: __pgha_status_query is string
        quiet: true
      when: __pgha_status_query != ''

    - name: Skip a node that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == __pgha_leaving

    - name: Gather platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]
      # A playbook that imports this one has already gathered them.
      when: ansible_facts['distribution'] is not defined

    - name: Read the status of the node
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: Report the cluster status
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Build the status report
      pgha.cluster.cluster_status:
        servers: "{{ hostvars | pgha.cluster.observed(pgha_topology.database, __pgha_stack) }}"
        expected: "{{ pgha_expected | combine(__pgha_expected_access) }}"
        # Relative to the current directory: a module would resolve it from the playbook's directory.
        path: "{{ __pgha_status_file | expanduser | realpath if __pgha_status_file else '' }}"
        html: "{{ __pgha_status_html | expanduser | realpath if __pgha_status_html else '' }}"
      register: pgha_status
      vars:
        __pgha_expected_access:
          accept_hba_bypass: "{{ __pgha_accept_hba_bypass }}"
          hba_bypasses: "{{ hostvars | pgha.cluster.hba_bypasses(pgha_topology) }}"

    # A list, because most callbacks print a string on one line.
    - name: Status
      ansible.builtin.debug:
        msg: "{{ pgha_status.lines }}"
      when: not __pgha_status_query

    - name: Result of pgha_status_query
      ansible.builtin.debug:
        msg: "{{ pgha_status.report | pgha.cluster.status_query(__pgha_status_query) }}"
      when: __pgha_status_query | length > 0
      # The callback pgha.cluster.summary prints only this task.
      tags: [pgha_query_result]

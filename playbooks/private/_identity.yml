---
# SPDX-License-Identifier: GPL-3.0-or-later
# Refuses an inventory or a secrets file that is not that of the nodes, for an operation that changes them before _inspect.yml or without it.
- name: Read the identity of the nodes
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Ask the nodes that have answered so far
      ansible.builtin.import_tasks: ../tasks/read_identity.yml
      when: ansible_facts['distribution'] is defined

- name: Check the identity of the nodes
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Check the identity
      ansible.builtin.import_tasks: ../tasks/check_identity.yml
      vars:
        __pgha_asked: "{{ groups['pgha_database'] }}"

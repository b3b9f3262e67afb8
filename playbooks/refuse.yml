---
# SPDX-License-Identifier: GPL-3.0-or-later
# The checks that need no connection to a host. Imported by the playbooks that make changes.
- name: Validate the inventory
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check that the variables can be resolved
      pgha.cluster.variables_check:

    - name: Check the inventory
      pgha.cluster.cluster_check:
        servers: "{{ pgha_servers }}"
      register: pgha_checked
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Show the configured cluster
      ansible.builtin.debug:
        msg: "{{ pgha_checked.lines }}"

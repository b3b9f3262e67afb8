---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of each database node, for the preconditions of an operation. `pgha_play` overrides the name of the play.
- name: "{{ pgha_play | default('Read the cluster state') }}"
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Reach the node
      ansible.builtin.import_tasks: ../tasks/reach.yml

    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: discover
      # An unreachable node reports nothing, which does not fail this run.
      when: ansible_facts['distribution'] is defined

    - name: Remember the state
      ansible.builtin.import_tasks: ../tasks/remember_state.yml

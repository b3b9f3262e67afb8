---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of each database node. Imported by the playbooks that check preconditions before they change anything.
# `pgha_play` overrides the name of the play.
- name: "{{ pgha_play | default('Read the cluster state') }}"
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Require all hosts
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Read the state of the database nodes
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover
      # An unreachable node reports nothing, which does not fail this run.
      when: ansible_facts['distribution'] is defined

---
# SPDX-License-Identifier: GPL-3.0-or-later
# What each server is now. Imported by the playbooks that judge it before they change something; `pgha_play` is the title of
# this play among theirs.
- name: "{{ pgha_play | default('Discover') }}"
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Look at the database servers
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover
      # A server that cannot be reached says nothing, and that is no failure of this run.
      when: ansible_facts['distribution'] is defined

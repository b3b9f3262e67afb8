---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends a split brain of the disks: the victim gives up what it wrote since the two have parted, and takes what the other
# one has. A copy of its whole disk is kept on it first.
#
#   ansible-playbook -i <inventory> playbooks/drbd_resolve_split_brain.yml -e pgha_victim=n2
#
# Where there is no room for the copy it refuses. To do without one: -e pgha_keep_copy=false
- name: (1/4) Discover
  hosts: pgha_database
  gather_facts: true
  gather_subset: ["!all", "!min", distribution]
  any_errors_fatal: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Look at the database servers
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover

- name: (2/4) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge what the victim would lose
      pgha.cluster.cluster_split_brain_check:
        victim: "{{ __pgha_victim }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_split_brain

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_split_brain.lines }}"

- name: (3/4) Give up what the victim wrote
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_split_brain: "{{ hostvars['localhost']['pgha_split_brain'] }}"
  tasks:
    - name: Leave the servers alone where there is nothing to do
      ansible.builtin.meta: end_host
      when: not pgha_split_brain.needed

    - name: Resolve
      ansible.builtin.include_role:
        name: pgha.cluster.stack_drbd
        tasks_from: resolve

- name: (4/4) Show what is true now
  ansible.builtin.import_playbook: status.yml

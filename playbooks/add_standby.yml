---
# SPDX-License-Identifier: GPL-3.0-or-later
# Adds a server to a running cluster, after it was added to the inventory: it becomes a member and a standby. Clients of
# the other servers are not cut.
#
#   ansible-playbook -i <inventory> playbooks/add_standby.yml -e pgha_target=n3 [--check --diff]
- name: (1/5) Refuse what cannot work
  ansible.builtin.import_playbook: refuse.yml

- name: (2/5) Discover
  ansible.builtin.import_playbook: discover.yml
  vars:
    pgha_play: (2/5) Discover

- name: (3/5) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge whether the server may be added
      pgha.cluster.cluster_add_check:
        target: "{{ __pgha_target }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
        vote: "{{ pgha_expected.vote }}"
        fenced: "{{ pgha_expected.fenced }}"
        accept_split_brain: "{{ pgha_expected.accept_split_brain }}"
      register: pgha_addition

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_addition.lines }}"

- name: (4/5) Add
  ansible.builtin.import_playbook: deploy.yml
  when: hostvars['localhost']['pgha_addition']['needed']

- name: (5/5) Verify
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See it follow the primary
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: joined
      when: inventory_hostname == __pgha_target

- name: (5/5) Show what is true now
  ansible.builtin.import_playbook: status.yml
  # Adding has shown it already.
  when: not hostvars['localhost']['pgha_addition']['needed']

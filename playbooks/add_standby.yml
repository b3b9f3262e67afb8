---
# SPDX-License-Identifier: GPL-3.0-or-later
# Adds a node to a running cluster as a standby. Add it to the inventory first. Clients of the other nodes stay connected.
#
#   ansible-playbook -i <inventory> playbooks/add_standby.yml -e pgha_target=n3 [--check --diff]
- name: Validate the inventory
  ansible.builtin.import_playbook: refuse.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: discover.yml

- name: Check that the node can be added
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster.cluster_add_check:
        target: "{{ __pgha_target }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
        vote: "{{ pgha_expected.vote }}"
        fenced: "{{ pgha_expected.fenced }}"
        accept_split_brain: "{{ pgha_expected.accept_split_brain }}"
      register: pgha_addition

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_addition.lines }}"

- name: Add the node
  ansible.builtin.import_playbook: deploy.yml
  when: hostvars['localhost']['pgha_addition']['needed']

- name: Verify the new standby
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Wait until the standby streams from the primary
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: joined
      when: inventory_hostname == __pgha_target

- name: Show the status
  ansible.builtin.import_playbook: status.yml
  # Otherwise deploy.yml has already shown it.
  when: not hostvars['localhost']['pgha_addition']['needed']

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Adds a node to a running cluster as a standby. Add it to the inventory first. Clients of the other nodes stay connected.
#
#   ansible-playbook -i <inventory> playbooks/add_standby.yml -e pgha_target=n3 [--check --diff]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Check that the node can be added
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.add_standby.check
        with:
          target: "{{ pgha_config.target }}"
          witness: "{{ pgha_config.expected.vote }}"
          fenced: "{{ pgha_config.expected.fenced }}"
          accept_split_brain: "{{ pgha_config.expected.accept_split_brain }}"
      register: pgha_addition

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_addition.lines }}"

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  when: hostvars['localhost']['pgha_addition']['needed']

- name: Add the node
  ansible.builtin.import_playbook: set_up.yml
  when: hostvars['localhost']['pgha_addition']['needed']

- name: Verify the new standby
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Wait until the standby streams from the primary
      pgha.cluster._node:
        call: control.tasks.wait_for_standby
        with: {limits: "{{ pgha_limits }}"}
      when: inventory_hostname == pgha_config.target

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Show how to connect
  ansible.builtin.import_playbook: private/_connect.yml
  when: hostvars['localhost']['pgha_addition']['needed']

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes a read replica, also one that is unreachable. Remove it from the inventory only afterwards. Its data is kept, and its secrets
# are deleted. An interrupted run can be repeated.
#
#   ansible-playbook -i <inventory> playbooks/remove_replica.yml -e pgha_target=r1 [--check --diff]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Check the target
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Require a replica
      ansible.builtin.assert:
        that: pgha_config.target in groups['pgha_replica'] | default([])
        fail_msg: >-
          Name the replica with -e pgha_target=<host>. The group pgha_replica has
          {{ groups['pgha_replica'] | default([]) | join(', ') or 'no host' }}. Nothing was changed.
        quiet: true

    - name: Remember it
      ansible.builtin.set_fact:
        __pgha_replica: "{{ pgha_config.target }}"

- name: Resolve the configuration without the replica
  ansible.builtin.import_playbook: validate.yml
  vars: &without
    pgha_leaving: "{{ hostvars['localhost']['__pgha_replica'] | default('') }}"

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  vars: *without

# First, so that the proxies send it no new session. This also drops its slots.
- name: Reconfigure the remaining hosts
  ansible.builtin.import_playbook: set_up.yml
  vars: *without

- name: Stop the replica
  ansible.builtin.import_playbook: private/_remove_replicas.yml
  vars:
    __pgha_removed: "{{ [hostvars['localhost']['__pgha_replica'] | default('')] | select | list }}"

- name: Show the next step
  hosts: localhost
  become: false
  gather_facts: false
  tasks:
    - name: Show the next step
      ansible.builtin.debug:
        msg: "{{ __pgha_replica }} is no longer a replica, and keeps its data directory. Next: remove {{ __pgha_replica }} from the inventory."
      when: not ansible_check_mode

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
  vars: *without

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a server primary that the cluster does not promote by itself: after the last primary was alone when it lost its
# power, or when the server with the last commits is lost for good.
#
#   ansible-playbook -i <inventory> playbooks/failover.yml -e pgha_target=n1
#
# Commits that only another server has are lost, and only accepted by name: -e pgha_accept_loss=n1
- name: (1/4) Discover
  ansible.builtin.import_playbook: discover.yml
  vars:
    pgha_play: (1/4) Discover

- name: (2/4) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge whether the server may become primary
      pgha.cluster.cluster_failover_check:
        target: "{{ __pgha_target }}"
        accept_loss: "{{ __pgha_accept_loss }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_failover

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_failover.lines }}"

- name: (3/4) Fail over
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Leave the other servers alone
      ansible.builtin.meta: end_host
      when: inventory_hostname != __pgha_target

    - name: Fail over
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: failover

- name: (4/4) Show what is true now
  ansible.builtin.import_playbook: status.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a server a standby of the current primary again: after a failover the old primary, after a long absence any
# standby; without a name all that need it, one after the other. What only it has is kept beside its data.
#
#   ansible-playbook -i <inventory> playbooks/rebuild_standby.yml [-e pgha_target=n1] [-e pgha_rebuild=clone]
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
    - name: Judge whether the server may be rebuilt
      pgha.cluster.cluster_rebuild_check:
        target: "{{ __pgha_target }}"
        how: "{{ __pgha_rebuild }}"
        max_rate: "{{ __pgha_clone_max_rate }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_rebuild_order

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_rebuild_order.lines }}"

- name: (3/4) Rebuild
  hosts: pgha_database
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Leave the other servers alone
      ansible.builtin.meta: end_host
      when: inventory_hostname not in hostvars['localhost']['pgha_rebuild_order']['targets']

    - name: Rebuild
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: rebuild_standby

- name: (4/4) Show what is true now
  ansible.builtin.import_playbook: status.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a standby the primary on purpose, and the old primary a standby. Clients see one short pause; nothing is lost.
#
#   ansible-playbook -i <inventory> playbooks/switchover.yml [-e pgha_target=n2] [-e pgha_accept=long_transaction]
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
    - name: Judge whether a standby may take over
      pgha.cluster.cluster_switchover_check:
        target: "{{ __pgha_target }}"
        mode: "{{ __pgha_replication_mode }}"
        accept: "{{ __pgha_accept }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_switchover

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_switchover.lines }}"

- name: (3/4) Switch over
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_switchover: "{{ hostvars['localhost']['pgha_switchover'] }}"
  tasks:
    - name: Leave the other servers alone
      ansible.builtin.meta: end_host
      when: not pgha_switchover.needed or inventory_hostname not in [pgha_switchover.primary, pgha_switchover.target]

    - name: Switch over
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: switchover

- name: (4/4) Show what is true now
  ansible.builtin.import_playbook: status.yml

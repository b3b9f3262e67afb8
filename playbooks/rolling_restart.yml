---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts PostgreSQL where a setting waits for it, one server after the other: standbys first, then a switchover, then
# the old primary. Clients see the pause of one switchover. With `updates` also where PostgreSQL's packages have an update
# of the same major version, which is installed while PostgreSQL is down there. With `corosync` for its settings that it reads
# only when it starts.
#
#   ansible-playbook -i <inventory> playbooks/rolling_restart.yml [-e pgha_restart=updates|all|corosync]
- name: (1/6) Refuse what cannot work
  ansible.builtin.import_playbook: refuse.yml

- name: (2/6) Discover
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

    - name: Look for updates of its packages
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: updates
      when: ansible_facts['distribution'] is defined and __pgha_restart == 'updates'

- name: (3/6) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Work out who restarts, and whether that may be
      pgha.cluster.cluster_restart_check:
        which: "{{ __pgha_restart }}"
        target: "{{ __pgha_target }}"
        mode: "{{ __pgha_replication_mode }}"
        accept: "{{ __pgha_accept }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_restart_order

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_restart_order.lines }}"

- name: (4/6) Restart the standbys, one after the other
  hosts: pgha_database
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: restart_standby
      when: inventory_hostname in hostvars['localhost']['pgha_restart_order']['standbys']

- name: (5/6) Exchange the roles
  ansible.builtin.import_playbook: switchover.yml
  vars:
    # Chosen anew: of three servers another one may be the synchronous standby by now.
    pgha_target: ""
  when: hostvars['localhost']['pgha_restart_order']['primary'] | length > 0

- name: (6/6) Restart the old primary, which is a standby now
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Restart
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: restart_standby
      when: inventory_hostname == hostvars['localhost']['pgha_restart_order']['primary']

- name: (6/6) Show what is true now
  ansible.builtin.import_playbook: status.yml

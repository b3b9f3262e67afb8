---
# SPDX-License-Identifier: GPL-3.0-or-later
# Puts changed settings of PostgreSQL in force which need no restart, and who may connect (pg_hba), on all servers. Says
# which settings wait for a restart.
#
#   ansible-playbook -i <inventory> playbooks/reload.yml [--check --diff]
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
    - name: Judge whether the servers may load what has changed
      pgha.cluster.cluster_reload_check:
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
      register: pgha_reload

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_reload.lines }}"

    - name: Read the secrets of the cluster
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

- name: (4/5) Reload
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Reload
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: reload

    - name: Look again
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: discover

- name: (5/5) Show what is in force now
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Ask what waits for a restart
      pgha.cluster.cluster_reload_check:
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
        command: "{{ pgha_expected.command }}"
      register: pgha_reloaded

    - name: Show what waits for a restart, and the next command
      ansible.builtin.debug:
        msg: "{{ pgha_reloaded.waiting_lines }}"

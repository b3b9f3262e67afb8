---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates, completes or changes the cluster that the inventory describes. A second run changes nothing, and an interrupted
# run can be repeated. Existing data is moved aside, and only a later clone deletes that copy. A change that makes the cluster
# manager restart PostgreSQL, or another service on the cluster's disk, is refused without pgha_accept=restart.
#
# If nothing has changed since the last deploy, it ends early; pgha_thorough=true runs every task regardless.
#
#   ansible-playbook -i <inventory> playbooks/deploy.yml [--check --diff] [-e pgha_accept=restart] [-e pgha_thorough=true]
- name: Validate the inventory
  ansible.builtin.import_playbook: refuse.yml

- name: Inspect and set up the hosts
  ansible.builtin.import_playbook: converge.yml

- name: Show the status
  ansible.builtin.import_playbook: status.yml

- name: Show how to connect
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    pgha_topology: "{{ hostvars[groups['pgha_database'] | difference([__pgha_leaving]) | first].pgha_topology }}"
    __pgha_ca_file: "{{ pgha_secrets_file | dirname }}/{{ __pgha_cluster_name }}-ca.crt"
  tasks:
    - name: Stop if there is no PostgreSQL
      ansible.builtin.meta: end_play
      when: __pgha_service | length > 0

    - name: Save the CA certificate beside the secrets file
      ansible.builtin.copy:
        dest: "{{ __pgha_ca_file }}"
        content: "{{ __pgha_trusted }}"
        mode: "0644"
      when: not ansible_check_mode and (__pgha_ca_file is not file or lookup('ansible.builtin.file', __pgha_ca_file, rstrip=false) != __pgha_trusted)

    - name: Connection strings
      ansible.builtin.debug:
        msg: "{{ __pgha_proxies | pgha.cluster.connection_strings(hostvars[groups['pgha_database'] | first], __pgha_ca_file) }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The checks that need no server. Imported by the playbooks that change something.
- name: Refuse what cannot work, before any server is touched
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the inventory
      pgha.cluster.cluster_check:
        servers: "{{ pgha_servers }}"
        values:
          stack: "{{ pgha_stack | default(none) }}"
          firewall: "{{ pgha_firewall | default(false) }}"
          cluster_name: "{{ pgha_cluster_name | default(none) }}"
          primary: "{{ pgha_primary | default(none) }}"
          replication_mode: "{{ pgha_replication_mode | default('sync') }}"
          networks: "{{ pgha_networks | default(none) }}"
          virtual_addresses: "{{ pgha_virtual_addresses | default(none) }}"
          ping_targets: "{{ pgha_ping_targets | default([]) }}"
          client_networks: "{{ pgha_client_networks | default([]) }}"
          clone_max_rate: "{{ pgha_clone_max_rate | default(0) }}"
          storage: "{{ pgha_storage | default('replicated') }}"
          service: "{{ pgha_service | default(none) }}"
          failure_tolerance_seconds: "{{ pgha_failure_tolerance_seconds | default(none) }}"
          relay_port: "{{ pgha_relay_port | default(5433) }}"
          accept_split_brain: "{{ pgha_accept_split_brain | default(false) }}"
      register: pgha_checked
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Show what is wanted
      ansible.builtin.debug:
        msg: "{{ pgha_checked.lines }}"

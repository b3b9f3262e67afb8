---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies pgha_users and pgha_databases. The deploy record does not cover what is in a database, so this always runs.
- name: Set up the application's roles and databases
  hosts: "{{ __pgha_nodes }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml, ../vars/move.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if none are declared, or there is no primary to apply them on
      ansible.builtin.meta: end_play
      when: not (pgha_config.databases or pgha_config.users or pgha_config.proxies.probe_sources) or __pgha_follows or __pgha_not_needed | default(false)

    - name: Skip a node that a promotion has not reached
      ansible.builtin.meta: end_host
      when: inventory_hostname not in hostvars['localhost'].pgha_promotion.reached | default([inventory_hostname])

    - name: Find the primary
      ansible.builtin.import_tasks: ../tasks/find_primary.yml

    - name: Skip the standbys
      ansible.builtin.meta: end_host
      when: not __pgha_is_primary

    - name: Ask whether they come from the other side of a logical move
      pgha.cluster._node:
        call: move.calls.describe
        with:
          own: "{{ __pgha_move_own }}"
          peer: "{{ __pgha_move_peer }}"
          password: "{{ __pgha_move_password }}"
      become: true
      become_user: postgres
      register: __pgha_side
      when: pgha_config.move | length > 0

    - name: Apply them on the primary
      ansible.builtin.include_role:
        name: pgha.cluster.application
      vars:
        application_databases: "{{ pgha_config.databases }}"
        application_users: "{{ pgha_config.users }}"
        application_port: "{{ postgresql_port }}"
      when: not __pgha_side.read_only | default(false)

    - name: Let PgBouncer look up passwords, and the cluster check its ports
      ansible.builtin.import_tasks: ../tasks/pooler_logins.yml
      when: not __pgha_side.read_only | default(false) or pgha_config.databases | map(attribute='name') is subset(__pgha_side.copied)

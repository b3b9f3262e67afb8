---
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks the preconditions of a switchover, and performs it.
- name: Read the cluster state
  ansible.builtin.import_playbook: _discover.yml

- name: Check that a standby can take over
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.switchover.check
        with:
          target: "{{ pgha_config.target }}"
          mode: "{{ pgha_config.replication_mode }}"
          accept: "{{ pgha_config.accept }}"
      register: pgha_switchover

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_switchover.lines }}"

    - name: Read the password of PgBouncer's console
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false
      when: pgha_switchover.needed and pgha_config.pgbouncer | length > 0

- name: Switch over
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_switchover: "{{ hostvars['localhost']['pgha_switchover'] }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: not pgha_switchover.needed or inventory_hostname not in [pgha_switchover.primary, pgha_switchover.target]

    - name: Switch over
      ansible.builtin.import_tasks: ../tasks/switchover.yml

- name: End the run if a node was lost
  ansible.builtin.import_playbook: _require_nodes.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Planned switchover: promotes a standby and makes the old primary a standby. Clients see one short pause; no commit is lost.
#
#   ansible-playbook -i <inventory> playbooks/switchover.yml [-e pgha_target=n2] [-e pgha_accept=long_transaction]
- name: Read the cluster state
  ansible.builtin.import_playbook: discover.yml

- name: Check that a standby can take over
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster.cluster_switchover_check:
        target: "{{ __pgha_target }}"
        mode: "{{ __pgha_replication_mode }}"
        accept: "{{ __pgha_accept }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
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
      when: pgha_switchover.needed and pgha_pgbouncer | pgha.cluster.normalise('pgbouncer') | length > 0

- name: Switch over
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_switchover: "{{ hostvars['localhost']['pgha_switchover'] }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: not pgha_switchover.needed or inventory_hostname not in [pgha_switchover.primary, pgha_switchover.target]

    - name: Switch over
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: switchover

- name: Show the status
  ansible.builtin.import_playbook: status.yml

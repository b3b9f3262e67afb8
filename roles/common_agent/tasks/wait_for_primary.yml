---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary. Queries PostgreSQL directly, because pgha-agent cannot connect until its database role exists.
- name: Wait for the primary
  block:
    - name: Wait until PostgreSQL accepts writes
      pgha.cluster.postgres_info:
        data_directory: "{{ postgresql_data_directory }}"
        bin_directory: "{{ postgresql_bin_directory }}"
        port: "{{ postgresql_port }}"
        owner: postgres
      register: __common_agent_started
      until: __common_agent_started.postgres.role == 'primary'
      retries: "{{ __common_agent_wait_seconds }}"
      delay: 1
      when: not ansible_check_mode
  rescue:
    - name: Report the timeout
      ansible.builtin.fail:
        msg: >-
          pgha-agent did not promote {{ inventory_hostname }} within {{ __common_agent_wait_seconds }} seconds.
          Run `pgha-agent why` on that node for the reason, and the status playbook for the next command. Then run this playbook again.

- name: Create the cluster's database roles
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
    public: false

- name: Create the database role and the database of pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.failover_agent
    tasks_from: database.yml
  vars:
    failover_agent_postgresql_port: "{{ postgresql_port }}"

- name: Wait until pgha-agent reports the node as primary
  pgha.cluster.agent_info:
    name: "{{ inventory_hostname }}"
  register: __common_agent_state
  until: inventory_hostname in __common_agent_state.promoted
  retries: "{{ __common_agent_wait_seconds }}"
  delay: 1
  when: not ansible_check_mode

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads the PostgreSQL paths, and sets `__pgha_is_primary` from what PostgreSQL says now.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Ask PostgreSQL for its role
  pgha.cluster.postgres_info:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
  register: __pgha_postgres
  # In check mode before the first deploy there is no PostgreSQL.
  when: not ansible_check_mode or hostvars[inventory_hostname]['stack_' ~ pgha_config.stack ~ '_discovered'].postgres.running | default(false)

- name: Record the role
  ansible.builtin.set_fact:
    __pgha_is_primary: "{{ __pgha_postgres.postgres.role | default('') == 'primary' }}"

- name: Require a primary
  ansible.builtin.assert:
    that: ansible_play_hosts | intersect(groups['pgha_database']) | map('extract', hostvars, '__pgha_is_primary') | select | list | length == 1
    fail_msg: There is not exactly one primary now. Run the status playbook, and then deploy.yml.
    quiet: true
  when: not ansible_check_mode

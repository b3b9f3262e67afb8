---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads the PostgreSQL paths, and sets `__pgha_is_primary` from what PostgreSQL says. Needs the facts of `discover`.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Ask PostgreSQL for its role
  pgha.cluster._node:
    call: postgres.info.read
    with:
      instance: "{{ __postgresql_instance }}"
  register: __pgha_postgres
  # Otherwise the discovered state is current. In check mode before the first deploy there is no PostgreSQL.
  when: "'nodes' in __pgha_due and not ansible_check_mode"

- name: Record the role
  ansible.builtin.set_fact:
    __pgha_is_primary: "{{ __pgha_instance.role | default('') == 'primary' }}"
    __pgha_restart_pending: "{{ __pgha_instance.restart_pending | default([]) }}"
  vars:
    __pgha_instance: >-
      {{ __pgha_postgres.postgres | default(lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack ~ '_discovered').postgres) }}

- name: Require a primary
  ansible.builtin.assert:
    that: ansible_play_hosts | intersect(groups['pgha_database']) | map('extract', hostvars, '__pgha_is_primary') | select | list | length == 1
    fail_msg: There is not exactly one primary now. Run the status playbook, and then deploy.yml.
    quiet: true
  when: not ansible_check_mode

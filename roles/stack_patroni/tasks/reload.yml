---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on each database node, after the preconditions. PostgreSQL validates the settings before they are installed, only changed
# files are written, and nothing is restarted. Needs the facts of `discover`.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Write the PostgreSQL settings and pg_hba.conf
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: configure
  vars:
    # The precondition check has found a data directory.
    __postgresql_deployed: true
    postgresql_replication_queries: true

- name: Set Patroni's dynamic configuration
  pgha.cluster._node:
    call: patroni.gateway.configure
    with:
      settings: "{{ __stack_patroni_settings }}"
  when: stack_patroni_discovered.postgres.role == 'primary'

- name: Wait until Patroni has written the settings that it controls
  pgha.cluster._node:
    call: patroni.waiting.wait
    with: {until: configured}
  when: stack_patroni_discovered.crm.report.running | default(false) and not ansible_check_mode

- name: Reload the changed files
  ansible.builtin.meta: flush_handlers

- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ stack_patroni_discovered }}"

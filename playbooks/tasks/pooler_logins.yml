---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the primary.
- name: Let PgBouncer look up passwords
  ansible.builtin.include_tasks: proxies.yml
  vars:
    __pgha_entry: database
    __pgha_proxies: [pgbouncer]
    pgbouncer_postgresql_port: "{{ postgresql_port }}"
    pgbouncer_postgresql_version: "{{ postgresql_version }}"
    pgbouncer_hidden_roles: ["{{ postgresql_rewind_user }}", "{{ postgresql_monitor_user }}"]
  when: pgha_config.proxies.pgbouncer | length > 0

- name: Let the cluster check its ports by a login
  pgha.cluster._node:
    call: proxy.logins.set_up
    with:
      instance:
        port: "{{ postgresql_port }}"
      databases: "{{ pgha_config.databases | selectattr('state', 'eq', 'present') | map(attribute='name') }}"
      password: "{{ pgha_secrets.probe_password }}"
  become: true
  when: pgha_config.proxies.probe_sources | length > 0 and not pgha_config.proxies.pgbouncer

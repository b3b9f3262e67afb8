---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Drop the replication slot {{ __stack_patroni_slot }}
  community.postgresql.postgresql_query:
    query: SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = %s
    positional_args: ["{{ __stack_patroni_slot }}"]
    login_unix_socket: /var/run/postgresql
    login_port: "{{ postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options }}"
  register: __stack_patroni_dropped
  changed_when: __stack_patroni_dropped.rowcount > 0
  when: not ansible_check_mode

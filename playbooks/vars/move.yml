---
# SPDX-License-Identifier: GPL-3.0-or-later
# The arguments of a logical move, after tasks/find_primary.yml.
__pgha_move_ours: "{{ pgha_config.move.kind == 'cluster' }}"
# Two clusters of ours share the secrets file. The nodes' passwords would not do for a superuser.
__pgha_move_password: "{{ ('pgha_move' ~ pgha_secrets.tls_ca_key) | hash('sha256') if __pgha_move_ours else pgha_config.move.password }}"
__pgha_move_ca_file: /etc/pgha/move-authority.pem
__pgha_move_own:
  name: "{{ pgha_config.cluster_name }}"
  hosts: "{{ pgha_config.proxies.nodes.values() | list }}"
  instance: "{{ __postgresql_instance }}"
  tablespaces: "{{ postgresql_tablespace_directories }}"
  roles: ["{{ postgresql_replication_user }}", "{{ postgresql_rewind_user }}", "{{ postgresql_monitor_user }}"]
__pgha_move_peer:
  name: "{{ pgha_config.move.name }}"
  role: "{{ pgha_config.move.role }}"
  hosts: "{{ pgha_config.move.hosts }}"
  port: "{{ pgha_config.move.port | default(postgresql_port) }}"
  sslmode: "{{ pgha_config.move.sslmode }}"
  ca: "{{ (pgha_secrets.tls_ca_certificate ~ pgha_config.authorities if __pgha_move_ours else '') ~ pgha_config.move.ca }}"
  ca_file: "{{ __pgha_move_ca_file }}"

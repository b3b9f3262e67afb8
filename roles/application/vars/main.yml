---
# SPDX-License-Identifier: GPL-3.0-or-later
__application_databases: "{{ application_databases | pgha.cluster.normalise('databases') }}"
__application_users: "{{ application_users | pgha.cluster.normalise('users') }}"
__application_kept_databases: "{{ __application_databases | selectattr('state', 'eq', 'present') }}"
# Without the passwords, because Ansible prints the item of a failed loop.
__application_kept_users: "{{ __application_users | selectattr('state', 'eq', 'present') | map('combine', {'password': ''}) }}"
__application_passwords: "{{ __application_users | selectattr('password', 'defined') | items2dict(key_name='name', value_name='password') }}"
__application_roles_to_create: "{{ __application_kept_users | rejectattr('name', 'eq', 'PUBLIC') }}"
__application_grants: "{{ __application_kept_users | map(attribute='privileges') | flatten }}"
__application_socket_directory: /var/run/postgresql

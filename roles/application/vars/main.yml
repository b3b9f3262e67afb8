---
# SPDX-License-Identifier: GPL-3.0-or-later
__application_databases: "{{ application_databases | pgha.cluster.normalise('databases') }}"
__application_users: "{{ application_users | pgha.cluster.normalise('users') }}"
__application_socket_directory: /var/run/postgresql

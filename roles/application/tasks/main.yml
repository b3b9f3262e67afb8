---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary.
- name: Apply the declared roles and databases
  pgha.cluster._node:
    call: postgres.contents.application.apply
    with:
      instance: {port: "{{ application_port }}", socket_directory: "{{ __application_socket_directory }}"}
      users: "{{ __application_users }}"
      databases: "{{ __application_databases }}"
  become: true
  register: __application_applied

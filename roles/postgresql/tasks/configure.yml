---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the directories
  ansible.builtin.import_tasks: directories.yml

- name: Write the configuration files
  pgha.cluster.place:
    files: "{{ __postgresql_files + (__postgresql_ident_files if postgresql_socket_users else []) }}"
  register: __postgresql_placed
  notify: Reload PostgreSQL

# The log may contain passwords from failed statements. Also, the resource agent runs as root and chowns a missing log to postgres,
# which could plant a symbolic link there. A file owned by root prevents that, because the directory is sticky.
- name: Restrict the server log to root and postgres
  ansible.builtin.file:
    path: "{{ __postgresql_log }}"
    state: touch
    owner: root
    group: postgres
    mode: "0660"
    follow: false
    access_time: preserve
    modification_time: preserve

# A pre-existing postgresql.conf may override conf.d further down, or not include it at all. A file from an interrupted deploy is
# skipped: there the operator's files in conf.d must override ours, as on every other node.
- name: Include the cluster's settings at the end of a pre-existing postgresql.conf
  ansible.builtin.replace:
    path: "{{ __postgresql_main }}"
    regexp: '\A(?![\s\S]*pgha\.cluster)([\s\S]*?)\n?\Z'
    replace: "\\1\ninclude 'conf.d/50-pgha.conf' # placed by pgha.cluster, to count over all above\n"
  when: postgresql_taken_over and __postgresql_main not in __postgresql_placed.placed

- name: Write the password file
  ansible.builtin.import_tasks: passwords.yml

- name: Set up TLS
  ansible.builtin.import_tasks: tls.yml

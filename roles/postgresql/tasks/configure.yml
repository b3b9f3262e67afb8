---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Make the directories
  ansible.builtin.import_tasks: directories.yml

- name: Place the configuration files
  pgha.cluster.place:
    files: "{{ __postgresql_files + (__postgresql_ident_files if postgresql_socket_users else []) }}"
  register: __postgresql_placed
  notify: Reload PostgreSQL

# Passwords may stand in it, of statements that failed. And the resource agent, as root, makes a log that is missing and gives it to
# postgres, which could let that name lead anywhere; not where root has it, for the directory is sticky.
- name: Keep the log for root and PostgreSQL
  ansible.builtin.file:
    path: "{{ __postgresql_log }}"
    state: touch
    owner: root
    group: postgres
    mode: "0660"
    follow: false
    access_time: preserve
    modification_time: preserve

# A file that was here before may say otherwise further down, or not read conf.d at all. One that a deploy has placed which
# did not end is no such file: there an operator's own file in conf.d counts over ours, as on every other server.
- name: Let the cluster's settings count last in a file that was here before
  ansible.builtin.replace:
    path: "{{ __postgresql_main }}"
    regexp: '\A(?![\s\S]*pgha\.cluster)([\s\S]*?)\n?\Z'
    replace: "\\1\ninclude 'conf.d/50-pgha.conf' # placed by pgha.cluster, to count over all above\n"
  when: postgresql_taken_over and __postgresql_main not in __postgresql_placed.placed

# Backup jobs and subscriptions may have theirs there. The first line that fits counts.
- name: Place the passwords that this server connects with, before those of others
  ansible.builtin.blockinfile:
    path: "{{ postgresql_password_file }}"
    owner: postgres
    group: postgres
    mode: "0600"
    create: true
    insertbefore: BOF
    marker: "# {mark} pgha.cluster"
    block: >-
      {{ {postgresql_replication_user: postgresql_replication_password, postgresql_rewind_user: postgresql_rewind_password}
      | pgha.cluster.pgpass }}
  no_log: true

- name: Give the server its certificate
  ansible.builtin.import_tasks: tls.yml

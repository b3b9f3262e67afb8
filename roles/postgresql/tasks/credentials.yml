---
# SPDX-License-Identifier: GPL-3.0-or-later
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

- name: Write the password file
  ansible.builtin.import_tasks: passwords.yml

- name: Set up TLS
  ansible.builtin.import_tasks: tls.yml

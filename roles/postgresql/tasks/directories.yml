---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Make the directories of tablespaces and of the WAL
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0700"
  loop: "{{ postgresql_tablespace_directories + [postgresql_wal_directory | default('')] | select | list }}"

# Only made where nothing is: the owner of a share that is mounted there is its own affair.
- name: Look for the archive
  ansible.builtin.stat:
    path: "{{ postgresql_archive_directory }}"
    get_checksum: false
  register: __postgresql_archive_there
  when: postgresql_archive_directory | length > 0

- name: Make the directory of the archive
  ansible.builtin.file:
    path: "{{ postgresql_archive_directory }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0700"
  when: postgresql_archive_directory | length > 0 and not __postgresql_archive_there.stat.exists

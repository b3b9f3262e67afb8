---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the tablespace and WAL directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0700"
  loop: "{{ postgresql_tablespace_directories + [postgresql_wal_directory | default('')] | select | list }}"

# Created only if missing, so that the owner of a mounted share is not changed.
- name: Check for the archive directory
  ansible.builtin.stat:
    path: "{{ postgresql_archive_directory }}"
    get_checksum: false
  register: __postgresql_archive_stat
  when: postgresql_archive_directory | length > 0

- name: Create the archive directory
  ansible.builtin.file:
    path: "{{ postgresql_archive_directory }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0700"
  when: postgresql_archive_directory | length > 0 and not __postgresql_archive_stat.stat.exists

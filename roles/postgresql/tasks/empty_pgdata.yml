---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a node that is cloned later. The resource agent of Debian 13 reads PG_VERSION even to stop or probe, and fails without it;
# Pacemaker then fences the node every few seconds. Existing data is left unchanged.
- name: Create a placeholder data directory
  ansible.builtin.file:
    path: "{{ postgresql_data_directory }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0700"

- name: Write PG_VERSION into the placeholder
  ansible.builtin.copy:
    dest: "{{ postgresql_data_directory }}/PG_VERSION"
    content: "{{ postgresql_version }}\n"
    force: false
    owner: postgres
    group: postgres
    mode: "0600"

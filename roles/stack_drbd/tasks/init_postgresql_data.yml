---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the node that has the file system mounted.
- name: Make postgres the owner of the file system
  ansible.builtin.file:
    path: "{{ __stack_drbd_mount }}"
    state: directory
    owner: postgres
    group: postgres
    mode: "0755"

- name: Initialize the data directory
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
    public: false

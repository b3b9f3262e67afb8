---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. It holds no VIP until pgha-agent allows it.
- name: Set up the database server
  ansible.builtin.import_tasks: server.yml

- name: Set up keepalived
  ansible.builtin.import_tasks: keepalived.yml

---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. It holds no VIP until pgha-agent allows it.
- name: Install PostgreSQL and pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.common_agent

- name: Set up keepalived
  ansible.builtin.import_tasks: keepalived.yml

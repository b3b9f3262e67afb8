---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
    postgresql_tablespace_directories: "{{ [] if pgha_stack == 'drbd' else ['/var/lib/postgresql/far'] }}"

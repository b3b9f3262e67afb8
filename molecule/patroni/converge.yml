---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    # The idempotence step must find nothing to change without relying on the deploy record.
    pgha_thorough: true
    # The observers must reach a node over any remaining network.
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
    # A rebuild must restore these, too.
    postgresql_tablespace_directories: [/var/lib/postgresql/far]
    postgresql_archive_directory: /var/lib/postgresql/archive

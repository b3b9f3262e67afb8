---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    # The observers must reach a node over any remaining network.
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
    postgresql_tablespace_directories: [/var/lib/postgresql/far]
    postgresql_archive_directory: /var/lib/postgresql/archive
    pgha_hooks:
      command: tee -a /var/tmp/pgha-events
      webhook: "http://{{ lab_prefix }}.2.1:8099/pgha"
      mail: root@localhost

---
# SPDX-License-Identifier: GPL-3.0-or-later
# The step create belongs to the scenario default, which does not know this scenario's inventory.
- name: Remove a lab whose disks are too small
  ansible.builtin.import_playbook: pgha.cluster.lab
  vars:
    lab_state: absent
  when: pgha_stack == 'drbd'

- name: Add the repository host to the lab
  ansible.builtin.import_playbook: pgha.cluster.lab

# The state of a server whose Debian was upgraded before its PostgreSQL.
- name: Make the packages of the previous Debian release available
  hosts: pgha_database
  gather_facts: false
  tasks:
    - name: Add it to the package sources
      ansible.builtin.command:
        argv: [sed, -n, 1s/trixie/bookworm/w sources.list.d/previous.list, sources.list]
        chdir: /etc/apt
        creates: sources.list.d/previous.list

    - name: Refresh the package lists
      ansible.builtin.apt:
        update_cache: true

- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    postgresql_version: 15
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
    postgresql_tablespace_directories: "{{ [] if pgha_stack == 'drbd' else ['/var/lib/postgresql/far'] }}"
    postgresql_wal_directory: "{{ '/var/lib/postgresql/wal' if pgha_stack == 'vote' else '' }}"

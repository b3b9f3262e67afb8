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

- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
    postgresql_tablespace_directories: "{{ [] if pgha_stack == 'drbd' else ['/var/lib/postgresql/far'] }}"

---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the first primary of a new cluster with pgha_copy_of, in place of initdb.
- name: Install pgBackRest, to read the source's repository
  ansible.builtin.include_role:
    name: pgha.cluster.pgbackrest
    tasks_from: install
  vars:
    pgbackrest_postgresql: {instance: "{{ __postgresql_instance }}"}

- name: Recover the source's backup
  pgha.cluster._node:
    call: backup.calls.copy_cluster
    with:
      settings:
        stanza: "{{ pgha_config.copy_of.stanza }}"
        instance: "{{ __postgresql_instance }}"
        wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
        tablespaces: "{{ postgresql_tablespace_directories }}"
      repository: "{{ pgha_config.copy_of.pgbackrest }}"
      target: "{{ pgha_config.copy_target }}"
  become: true
  become_user: postgres
  register: __pgha_copy

- name: Show how the copy was made
  ansible.builtin.debug:
    msg: "{{ __pgha_copy.lines }}"

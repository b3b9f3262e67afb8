---
# SPDX-License-Identifier: GPL-3.0-or-later
# The outage of a restore begins here.
- name: Check that the copy is still valid, and record that the cluster is being stopped
  pgha.cluster._node:
    call: backup.calls.advance_restore
    with:
      stanza: "{{ pgha_config.cluster_name }}"
      phase: stopping
  become: true
  become_user: postgres
  when: pgha_restored

- name: Stop PostgreSQL on all nodes, and keep it stopped
  ansible.builtin.include_tasks: halt.yml

- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

# S1: also one that was started by hand.
- name: Check that it is stopped
  pgha.cluster.postgres_info:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
  register: __pgha_halted
  failed_when: __pgha_halted is failed or __pgha_halted.postgres.running

- name: Move the live data aside and the copy into its place
  pgha.cluster._node:
    call: backup.calls.advance_restore
    with:
      stanza: "{{ pgha_config.cluster_name }}"
      phase: swapped
  become: true
  become_user: postgres
  register: __pgha_swapped
  when: pgha_restored

- name: Show where the previous data is
  ansible.builtin.debug:
    msg: "{{ __pgha_swapped.lines }}"
  when: pgha_restored

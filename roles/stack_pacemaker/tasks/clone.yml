---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes this node a standby by rewinding or cloning it. `pgha-data` is removed first and set last, so after an interruption
# PostgreSQL is not started and the next run repeats every step (S2, S4).
- name: Wait for an automatic rejoin, and prevent another
  pgha.cluster.rejoin_hold:

- name: Check that the node is not the primary
  ansible.builtin.import_tasks: assert_not_primary.yml

- name: Stop PostgreSQL and keep it stopped
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Withdraw the node's vote until it has caught up
  pgha.cluster._pgsql_record:
    state: rebuilt

- name: Copy the primary's data
  pgha.cluster.pg_standby:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    wal_directory: "{{ postgresql_wal_directory | default(omit, true) }}"
    config_file: "{{ postgresql_config_directory }}/postgresql.conf"
    host: "{{ pgha_topology.primary_address }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    slot: "{{ pgha_topology.slots[inventory_hostname] }}"
    sslmode: verify-ca
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
    checkpoint: fast
    connection_elsewhere: true
    max_rate: "{{ pgha_config.clone_max_rate }}"
    # After a restore, the old data of a standby may look valid.
    force: "{{ pgha_config.rebuild != 'cheapest' or pgha_replace_data | default(false) }}"
    replace_foreign: "{{ pgha_replace_data | default(false) }}"
    wal_of: "{{ pgha_config.cluster_name }}"
    backups_of: "{{ pgha_config.cluster_name if pgha_config.rebuild == 'backup' and not pgha_replace_data | default(false) else '' }}"
    wait: 10
    token: "{{ now(utc=true).isoformat() }}"
  become: true
  become_user: postgres
  register: __stack_pacemaker_clone
  # A failure has no such key.
  until: __stack_pacemaker_clone.finished | default(true)
  retries: 1000000
  delay: 0

- name: Show how the standby was built
  ansible.builtin.debug:
    msg:
      - "{{ __stack_pacemaker_clone.decision }}: {{ __stack_pacemaker_clone.reason }}"

- name: Clear the lock, ban and failures of the old data
  ansible.builtin.import_tasks: clear_lock_and_ban.yml

- name: Mark the data directory as verified
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data: ready
      pgha-leaving:
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml

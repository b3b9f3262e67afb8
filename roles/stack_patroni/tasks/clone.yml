---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes this node a standby of `__stack_patroni_primary` by rewinding or cloning it. Patroni cannot start from the first task until
# the data is verified, so after an interruption the next run repeats every step (S2, S4).
- name: Take the node out of the cluster
  ansible.builtin.include_role:
    name: pgha.cluster.patroni
    tasks_from: stop
  vars:
    patroni_revoke: true

- name: Copy the primary's data
  pgha.cluster.pg_standby:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    wal_directory: "{{ postgresql_wal_directory | default(omit, true) }}"
    config_file: "{{ postgresql_config_directory }}/postgresql.conf"
    host: "{{ pgha_topology.peers[__stack_patroni_primary] }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    slot: "{{ pgha_topology.slots[inventory_hostname] }}"
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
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
  register: __stack_patroni_clone
  # A failure has no such key.
  until: __stack_patroni_clone.finished | default(true)
  retries: 1000000
  delay: 0

- name: Show how the standby was built
  ansible.builtin.debug:
    msg:
      - "{{ __stack_patroni_clone.decision }}: {{ __stack_patroni_clone.reason }}"

- name: Join the node as a standby
  ansible.builtin.import_role:
    name: pgha.cluster.patroni
    tasks_from: admit
    public: false

- name: Wait for the standby
  ansible.builtin.import_tasks: joined.yml

# It has retained the WAL until Patroni created its own slot for the new member.
- name: Drop the replication slot of the clone
  ansible.builtin.import_tasks: drop_slot.yml
  vars:
    __stack_patroni_slot: "{{ pgha_topology.slots[inventory_hostname] }}"
  delegate_to: "{{ __stack_patroni_primary }}"
